// Runs synod.sh and its manifests against a real API server and Job controller, in namespaces that enforce the
// `restricted` standard. The tests decide when each pod runs and when the script polls, so nothing depends on timing.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { findProgram } from "../../support/programs.ts";
import { FAILURE } from "../hunted-project.ts";
import { recipe } from "../recipes.ts";
import type { Variables } from "../server.ts";
import { ControlPlane, hasKubernetes, PATIENCE } from "./control-plane.ts";
import { buildImage, unlockImage } from "./image.ts";
import { Kubelet, type Pod } from "./kubelet.ts";

const MANIFESTS = ["synod-check.yaml", "synod-report.yaml", "synod-hunt.yaml", "synod-hunt-report.yaml"];

/** Two shards, and a hunt of a few runs. */
const shorten = (manifest: string) =>
  manifest
    .replace(/(completions: |parallelism: |\)\)\/)4/g, (_, before) => `${before}2`)
    .replace("your-model/configuration --time 50m", "hunted --runs 512 --depth 5");

const jobOf = (pod: Pod) => pod.metadata.labels["batch.kubernetes.io/job-name"] ?? "";

describe.runIf(hasKubernetes)("the Kubernetes templates in a restricted namespace", () => {
  const temp = temporaryFolder("kubernetes");
  const image = temporaryFolder("image");
  const controlPlane = new ControlPlane(temporaryFolder("control-plane"));
  beforeAll(() => {
    chmodSync(temp, 0o755);
    buildImage(image);
    return controlPlane.start();
  });
  afterAll(async () => {
    await controlPlane.stop();
    unlockImage(image);
  });

  /** Starts synod.sh in a new namespace. Each poll of a Job waits until the test sends a line or closes the input. */
  function startScript(args: readonly string[] = [], edit = shorten) {
    const namespace = controlPlane.createNamespace();
    const kubelet = new Kubelet(namespace, image, temp);
    const folder = mkdtempSync(join(temp, "user-"));
    for (const file of MANIFESTS) writeFileSync(join(folder, file), edit(recipe(`kubernetes/${file}`)));
    const install = (name: string, script: string) =>
      writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    install("synod.sh", recipe("kubernetes/synod.sh"));
    install("sleep", "printf . >>sleeps");
    writeFileSync(join(folder, "sleeps"), "");
    // Only a real kubelet can serve logs.
    install(
      "kubectl",
      `case "$1 $2" in "get job") read -r _ ;; logs*) exec cat "${kubelet.logs}/$2" ;; esac
      exec "${findProgram(["kubectl"])}" "$@"`,
    );
    const env = { ...namespace.variables, PATH: [folder, process.env.PATH].join(delimiter) };
    const script = spawn("sh", ["synod.sh", ...args], { cwd: folder, env });
    onTestFinished(() => {
      script.kill("SIGKILL");
      script.stdin.destroy();
    });
    const ended = Promise.all([once(script, "exit"), text(script.stdout), text(script.stderr)]);
    // The script may have exited without another poll.
    script.stdin.on("error", () => {});

    async function waitForEndOf(job: string): Promise<void> {
      const readConditions = () => namespace.kubectl(["get", "job", job, "-o=jsonpath={.status.conditions[*].type}"]);
      await vi.waitUntil(() => /Complete|Failed/.test(readConditions()), PATIENCE);
      script.stdin.write("\n");
    }

    async function allowPolls(count: number): Promise<void> {
      script.stdin.write("\n".repeat(count));
      await vi.waitUntil(() => statSync(join(folder, "sleeps")).size === count || script.exitCode !== null, PATIENCE);
    }

    async function finish() {
      script.stdin.end();
      const [[code], stdout, stderr] = await ended;
      return { code, stdout, stderr };
    }

    /** Runs both shards, and returns the first pod of the report. */
    async function runShards(variables: Variables = {}): Promise<Pod> {
      const shards = await kubelet.schedule(2);
      for (const shard of shards) await kubelet.run(shard, variables);
      await waitForEndOf(jobOf(shards[0]));
      return (await kubelet.schedule(1))[0];
    }

    async function runReport(pod: Pod) {
      await kubelet.run(pod);
      await waitForEndOf(jobOf(pod));
      return await finish();
    }

    /** Evicts a pod as `kubectl drain` does, which deletes it. */
    function evict({ metadata: { name } }: Pod): void {
      const path = `/api/v1/namespaces/${namespace.name}/pods/${name}/eviction`;
      const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } };
      namespace.kubectl(["create", "--raw", path, "-f", "-"], eviction);
    }

    return { namespace, kubelet, waitForEndOf, allowPolls, finish, runShards, runReport, evict };
  }

  test.each(MANIFESTS)("the pods of %s are admitted", async (file) => {
    const namespace = controlPlane.createNamespace();
    const path = join(temp, file);
    writeFileSync(path, recipe(`kubernetes/${file}`).replaceAll("CHECK", "check"));
    namespace.kubectl(["create", "--validate=strict", "-f", path]);
    const events = await vi.waitUntil(() => namespace.kubectl(["get", "events", "--no-headers"]), PATIENCE);
    expect(events).toContain("SuccessfulCreate");
  });

  test("a check passes as a non-root user who cannot write to the project", async () => {
    const { kubelet, runShards, runReport } = startScript();
    const report = await runShards();
    expect(await runReport(report)).toEqual({ code: 0, stdout: expect.stringContaining("PASS"), stderr: "" });
    const results = join(kubelet.volume, jobOf(report).replace("report-", ""));
    for (const file of ["shard-1-of-2.json", "check.junit.xml"]) expect(statSync(join(results, file)).uid).not.toBe(0);
  });

  test("a hunt reports a violation, after an eviction of its report that leaves the pod listed", async () => {
    const { kubelet, runShards, runReport } = startScript(["synod-hunt.yaml", "synod-hunt-report.yaml"]);
    const evicted = await runShards({ FAULTY_SHARD: "2" });
    kubelet.markAsEvicted(evicted);
    kubelet.reportExit(evicted, null);
    const [replacement] = await kubelet.schedule(1);
    expect(await runReport(replacement)).toEqual({ code: 1, stdout: expect.stringContaining(FAILURE), stderr: "" });
  });

  test("an evicted report is restarted", async () => {
    const { kubelet, runShards, runReport, evict } = startScript();
    const evicted = await runShards();
    evict(evicted);
    kubelet.reportExit(evicted, null);
    const [replacement] = await kubelet.schedule(1);
    expect(await runReport(replacement)).toEqual({ code: 0, stdout: expect.stringContaining("PASS"), stderr: "" });
  });

  test("a report that passes during its eviction counts", async () => {
    const { kubelet, runShards, waitForEndOf, finish, evict } = startScript();
    const report = await runShards();
    const { exitCode } = kubelet.start(report);
    evict(report);
    kubelet.reportExit(report, await exitCode);
    await waitForEndOf(jobOf(report));
    expect(await finish()).toMatchObject({ code: 0, stderr: expect.stringContaining("cannot read the log") });
  });

  test("a report that is deleted is an error, not a violation", async () => {
    const { namespace, kubelet, waitForEndOf, finish } = startScript();
    const shards = await kubelet.schedule(2);
    for (const shard of shards) kubelet.reportExit(shard, 0);
    await waitForEndOf(jobOf(shards[0]));
    const [report] = await kubelet.schedule(1);
    namespace.kubectl(["delete", "pod", report.metadata.name, "--wait=false"]);
    kubelet.reportExit(report, null);
    await waitForEndOf(jobOf(report));
    expect(await finish()).toMatchObject({ code: 2, stderr: expect.stringContaining("without a verdict") });
  });

  test("a shard saves its results when the deadline of the Job passes", async () => {
    const { namespace, kubelet, waitForEndOf, runReport } = startScript();
    const [endless, ...others] = await kubelet.schedule(2);
    for (const shard of others) await kubelet.run(shard);
    const { child, exitCode } = kubelet.start(endless, { ENDLESS: "1" });
    await vi.waitUntil(() => kubelet.readLog(endless).includes("loaded"), PATIENCE);
    namespace.kubectl(["patch", "job", jobOf(endless), "-p", '{ "spec": { "activeDeadlineSeconds": 1 } }']);
    await vi.waitUntil(() => kubelet.isTerminating(endless), PATIENCE);
    child.kill("SIGTERM");
    kubelet.reportExit(endless, await exitCode);
    const saved = readFileSync(join(kubelet.volume, jobOf(endless), "shard-1-of-2.json"), "utf8");
    expect(JSON.parse(saved)).toMatchObject({ interrupted: true });
    await waitForEndOf(jobOf(endless));
    const [report] = await kubelet.schedule(1);
    expect(await runReport(report)).toMatchObject({ code: 130, stdout: expect.stringContaining("INTERRUPTED") });
  });

  test("the script waits for more than 10 minutes for a Job that has pods", async () => {
    const { namespace, allowPolls } = startScript();
    const countPods = () => namespace.kubectl(["get", "jobs", "-o=jsonpath={.items[*].status.active}"]);
    await vi.waitUntil(() => countPods() === "2", PATIENCE);
    await allowPolls(61);
    expect(countPods()).toBe("2");
  });

  test("the script gives up on a Job whose pods are refused, and shows why", async () => {
    const { namespace, finish } = startScript([], (manifest) => manifest.replace(/ *runAsNonRoot: true\n/, ""));
    await vi.waitUntil(() => namespace.kubectl(["get", "events"]).includes("FailedCreate"), PATIENCE);
    const { code, stderr } = await finish();
    expect(code).toBe(2);
    expect(stderr).toContain('violates PodSecurity "restricted');
    expect(stderr).toContain("has had no pod for 10 minutes");
    expect(namespace.kubectl(["get", "jobs", "-o", "name"])).toBe("");
  });
});
