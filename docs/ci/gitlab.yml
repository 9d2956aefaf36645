stages: [check, report]

# Only the pipeline of a merge request knows its base. It replaces that of the push.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS
      when: never
    - when: always

default:
  image: node:26
  before_script:
    - npm ci --cache .npm --prefer-offline

check:
  stage: check
  parallel: 4
  timeout: 1h
  variables:
    # A failure is compared with the base of the merge request or push, to find the changed line that causes it.
    GIT_DEPTH: "50"
  script:
    # Stop before the deadline: a job that GitLab kills saves no results.
    - >-
      timeout 50m node_modules/.bin/synod check --time 20m --no-statistics --save
      --shard $CI_NODE_INDEX/$CI_NODE_TOTAL --costs costs.json
  cache:
    - key:
        files: [package-lock.json]
      paths: [.npm/]
    # Synod replays saved failures before it searches. To drop them, rename synod-traces in every key.
    # Shards only pull this cache, because they would overwrite each other's uploads.
    - key: synod-traces
      paths: [traces/]
      policy: pull
  artifacts:
    when: always
    # Keep reports/traces/: only the shard that finds a failure writes its HTML page.
    paths: [reports/shard-*.json, reports/traces/, traces/]
    expire_in: 1 day

report:
  stage: report
  # Write the report even if a shard failed.
  when: always
  script:
    - npx --no-install synod merge reports/shard-*.json --reporter text,junit
    - npx --no-install tsc --noEmit
  cache:
    - key:
        files: [package-lock.json]
      paths: [.npm/]
      policy: pull
    # Cache the failures of all shards, which arrive in the shards' artifacts.
    - key: synod-traces
      paths: [traces/]
      when: always
  artifacts:
    when: always
    paths: [reports/]
    reports:
      junit: reports/check.junit.xml
