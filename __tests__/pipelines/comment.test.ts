import type { Shell } from "../support/shell";
import { createShellWithClone, listCalls, runStep } from "./support";

const MARK = "<!-- talos-openstack: cluster.yaml -->";
let shell: Shell;
beforeEach(() => {
  shell = createShellWithClone();
  shell.write("review.md", "| node | what |\n");
  shell.write("event.json", JSON.stringify({ pull_request: { head: { sha: "0123abc" } } }));
  // Lists what is in the file of a page, and nothing after the last one.
  shell.stub(
    "curl",
    `cat >config; url="\${@: -1}"; case "$url" in *per_page*) cat "page-\${url##*=}" 2>/dev/null || echo '[]' ;; esac`,
  );
});
afterEach(() => {
  shell.remove();
});

const notes = "https://gitlab.example.org/api/v4/projects/1/merge_requests/7/notes";
const FORGES = {
  GitHub: {
    environment: () => ({
      GITHUB_ACTIONS: "true",
      GITHUB_API_URL: "https://api.github.com",
      GITHUB_REPOSITORY: "o/r",
      GITHUB_EVENT_PATH: shell.path("event.json"),
      GITHUB_SHA: "a merge",
      GH_TOKEN: "a-token",
      PULL_REQUEST: "7",
    }),
    first: "--data @comment.json https://api.github.com/repos/o/r/issues/7/comments",
    again: "--request PATCH --data @comment.json https://api.github.com/repos/o/r/issues/comments/42",
  },
  GitLab: {
    environment: () => ({
      CI_API_V4_URL: "https://gitlab.example.org/api/v4",
      CI_PROJECT_ID: "1",
      CI_MERGE_REQUEST_IID: "7",
      CI_COMMIT_SHA: "0123abc",
      GITLAB_TOKEN: "a-token",
    }),
    first: `--data @comment.json ${notes}`,
    again: `--request PUT --data @comment.json ${notes}/42`,
  },
};

describe.each(Object.entries(FORGES))("the comment on %s", (_, { environment, first, again }) => {
  const comment = (more: Readonly<Record<string, string>> = {}) =>
    runStep(shell, "comment", { ...environment(), ...more }).status;
  const readBody = () => (JSON.parse(shell.read("comment.json")) as { body: string }).body;
  const listWrites = () =>
    listCalls(shell, "curl").flatMap((call) => / --output \/dev\/null (.*--data .*)/.exec(call)?.slice(1) ?? []);

  test("the plan comment contains the branch's commit and the review", () => {
    expect(comment()).toBe(0);
    expect(readBody()).toBe(`${MARK}\nCommit 0123abc\n\n| node | what |\n`);
  });

  test("the plan comment is created once and then updated, even if it is on a later page", () => {
    expect(comment()).toBe(0);
    shell.write("page-1", JSON.stringify([{ id: 9, body: "a person's" }]));
    shell.write("page-2", JSON.stringify([{ id: 42, body: `${MARK}\nold` }]));
    expect(comment()).toBe(0);
    expect(listWrites()).toEqual([first, again]);
  });

  test("each cluster file gets its own plan comment", () => {
    shell.write("page-1", JSON.stringify([{ id: 42, body: `${MARK}\nold` }]));
    expect(comment({ CLUSTER_FILE: "blue.yaml" })).toBe(0);
    expect(listWrites()).toEqual([first]);
  });

  test("the plan comment says that there is no plan if the job failed before planning", () => {
    shell.runText("rm review.md", {});
    expect(comment()).toBe(0);
    expect(readBody()).toMatch(/\n\*\*There is no plan for this change\*\*: the log/);
  });

  test("comment.sh passes its token to curl on stdin, not on the command line", () => {
    comment();
    expect(shell.read("config")).toBe('header = "Authorization: Bearer a-token"\n');
    expect(shell.calls.join()).not.toContain("a-token");
  });

  test("comment.sh fails with curl's error if the API refuses the request", () => {
    shell.stub("curl", 'cat >config; echo "curl: (22) error: 401" >&2; exit 22');
    expect(runStep(shell, "comment", environment())).toMatchObject({ status: 22, stderr: "curl: (22) error: 401\n" });
  });
});

test("in a GitLab merged results pipeline, the plan comment names the source branch's commit", () => {
  const environment = { ...FORGES.GitLab.environment(), CI_MERGE_REQUEST_SOURCE_BRANCH_SHA: "4567def" };
  expect(runStep(shell, "comment", environment).status).toBe(0);
  expect(shell.read("comment.json")).toContain("Commit 4567def");
});
