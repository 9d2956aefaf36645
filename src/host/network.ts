/**
 * Connections between nodes: TCP on one machine, and mutual TLS between machines. With TLS, both ends must have a
 * certificate of the same authority, and only the host that it names may send messages of a node that listens there.
 */
import { connect, createServer, type Server, type Socket } from "node:net";
import * as tls from "node:tls";
import type { Address } from "../define/event.ts";
import { reasonOf, SynodError } from "../errors.ts";

export interface NetworkOptions {
  /** Where each node listens, as in `127.0.0.1:7401`. Other machines need `tls`. */
  readonly endpoints: Readonly<Record<Address, string>>;
  readonly tls?: Certificates;
  /** Takes a line for each event that an operator should know of. By default, problems alone are warnings. */
  readonly log?: (line: string) => void;
}

/** The contents of files in PEM format. */
export interface Certificates {
  readonly key: string | Buffer;
  readonly cert: string | Buffer;
  /** The authority that has signed the certificates of all servers and clients, and nothing else. */
  readonly ca: string | Buffer;
}

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

const LOOPBACK = "127.0.0.1";
/** The most connections to a node. */
const CONNECTIONS = 1024;
/** Milliseconds that a TLS handshake may take. */
const PATIENCE = 10_000;
/** The least milliseconds between two lines of the log about connections to the same node. */
const SILENCE = 60_000;
/** The errors of connections to a node that is down. They are not reported. */
const DOWN = ["ECONNREFUSED", "ECONNRESET", "EPIPE", "ETIMEDOUT", "EHOSTUNREACH", "ENETUNREACH"];

export class Network {
  private readonly endpoints: ReadonlyMap<string, Endpoint>;
  private readonly certificates: Certificates | undefined;
  private readonly log: (line: string) => void;
  /** The time of the last line about connections to each node, and of that about callers, under an empty name. */
  private readonly logged = new Map<string, number>();

  /** Throws SYN004 for endpoints and certificates that cannot be used. */
  constructor({ endpoints, tls: certificates, log = process.emitWarning, ...others }: NetworkOptions) {
    for (const name of Object.keys(others))
      throw new SynodError("unknownOption", `there is no option ${name}`, { hint: "Check its spelling." });
    this.log = log;
    const isSafe = certificates !== undefined;
    this.endpoints = new Map(Object.entries(endpoints).map(([name, text]) => [name, endpointIn(text, name, isSafe)]));
    const texts = [...this.endpoints.values()].map(({ host, port }) => `${host}:${port}`);
    const twice = texts.find((text, at) => texts.indexOf(text) !== at);
    if (twice !== undefined) throw new SynodError("badParameter", `two nodes cannot both listen on ${twice}`);
    if (certificates !== undefined) requireUsable(certificates);
    this.certificates = certificates;
  }

  /** Returns whether a node listens. Others, such as clients, only connect to it. */
  has(address: string): boolean {
    return this.endpoints.has(address);
  }

  connect(to: Address): Socket {
    const endpoint = this.endpoints.get(to) as Endpoint;
    const socket = this.certificates ? tls.connect({ ...endpoint, ...this.certificates }) : connect({ ...endpoint });
    // If the node is down, the system may connect the caller with itself, which would keep the port from the node.
    socket.on("connect", () => socket.localPort === socket.remotePort && socket.destroy());
    return socket.on("error", (failure: NodeJS.ErrnoException) => {
      if (!DOWN.includes(failure.code ?? "")) this.warn(`cannot connect to ${to}: ${reasonOf(failure)}`, to);
    });
  }

  /** Listens on the endpoint of a node. Throws SYN032 if that is impossible. */
  async listen(self: Address, receive: (socket: Socket) => void): Promise<Server> {
    const { host, port } = this.endpoints.get(self) as Endpoint;
    const server = this.certificates
      ? tls.createServer({ ...this.certificates, requestCert: true, handshakeTimeout: PATIENCE }, receive)
      : createServer(receive);
    server.maxConnections = CONNECTIONS;
    server.on("drop", () => this.warn(`${self} refuses a connection: it has ${CONNECTIONS} already`));
    server.on("tlsClientError", (failure: NodeJS.ErrnoException, socket: tls.TLSSocket) => {
      const reason = socket.authorizationError ?? (DOWN.includes(failure.code ?? "") ? undefined : failure.code);
      if (reason !== undefined) this.refuse(socket, `its certificate is not accepted (${reason})`);
    });
    await new Promise<void>((resolve, reject) => {
      // On all addresses of the machine, since its own name may resolve to another one here than elsewhere.
      server.on("error", reject).listen({ port, backlog: CONNECTIONS, ...(host === LOOPBACK && { host }) }, resolve);
    }).catch((failure) => {
      throw new SynodError("alreadyThere", `${self} cannot listen on ${host}:${port}: ${reasonOf(failure)}`, {
        hint: "End the process that uses the port, or choose another port.",
      });
    });
    return server;
  }

  /**
   * Returns whether the other end may send messages of a node, and refuses it if its certificate is for another host.
   * Without TLS, or for an address that is no node's, it may.
   */
  isFrom(socket: Socket, address: string): boolean {
    const endpoint = this.endpoints.get(address);
    if (endpoint === undefined || !(socket instanceof tls.TLSSocket)) return true;
    const isSo = tls.checkServerIdentity(endpoint.host, socket.getPeerCertificate()) === undefined;
    if (!isSo)
      this.refuse(socket, `it claims to be ${address}, but its certificate is not for ${endpoint.host}`, address);
    return isSo;
  }

  /** Ends a connection and logs why, unless there was a recent warning `about` the same node. */
  refuse(socket: Socket, reason: string, about?: string): void {
    const { remoteAddress } = socket;
    this.warn(`refused a connection${remoteAddress ? ` with ${remoteAddress}` : ""}: ${reason}`, about);
    socket.destroy();
  }

  private warn(line: string, about = ""): void {
    const now = Date.now();
    if (now < (this.logged.get(about) ?? 0) + SILENCE) return;
    this.logged.set(about, now);
    this.log(line);
  }
}

function endpointIn(text: string, name: string, isSafe: boolean): Endpoint {
  const [, v6, other = v6 ?? "", digits] = /^(?:\[([\da-f:]+)\]|([^\s:/@]+)):(\d{1,5})$/i.exec(text) ?? [];
  const host = other === "localhost" ? LOOPBACK : other;
  const port = Number(digits);
  if (!(port > 0 && port < 2 ** 16))
    throw new SynodError("badParameter", `${name} cannot listen on ${JSON.stringify(text)}`, {
      hint: `An endpoint is a host and a port, as in "${LOOPBACK}:7401".`,
    });
  if (host !== LOOPBACK && !isSafe)
    throw new SynodError("badParameter", `${name} cannot listen on ${text} without certificates`, {
      hint: `Set \`tls\`, or run all nodes on this machine: ${LOOPBACK}.`,
    });
  return { host, port };
}

function requireUsable({ key, cert, ca }: Certificates): void {
  // Without an authority of its own, Node would trust every certificate of a public one.
  for (const [name, text] of Object.entries({ key, cert, ca }))
    if (!String(text).includes("-----BEGIN"))
      throw new SynodError("badParameter", `\`tls.${name}\` is not in PEM format`, {
        hint: "`tls` takes the contents of the files for `key`, `cert` and `ca`, not their names.",
      });
  try {
    tls.createSecureContext({ key, cert, ca });
  } catch (failure) {
    throw new SynodError("badParameter", `the certificates in \`tls\` cannot be used: ${reasonOf(failure)}`);
  }
}
