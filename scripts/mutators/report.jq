# Classifies and prints the results of scripts/mutate-servers.

# Parses sites.tsv or sample.tsv.
def sites:
  split("\n") | map(select(. != "") | split("\t")
    | {id: .[0], file: .[1], line: (.[2] | tonumber), function: .[3], mutation: .[4], source: (.[5] | sub("^ +"; ""))});

# A search gives the stop as its reason only if it has no other doubt.
def passed: .verdict == "valid" or (.reason | endswith("the search was stopped before its time limit"));

def outcome:
  if .seconds == null then "not run"
  elif .verdict == "invalid" then (if .seconds <= .cap then "red" else "red after the cap" end)
  elif .reason | test("the cluster did not (start|form)") and (contains("the reference") | not) then "does not start"
  elif passed | not then "unknown"
  elif (.differences | length) > 0 then "different"
  elif (.change.lines // 0) == 0 or .comparedEpisodes <= .cutShort + .unconfirmedDifferences then "unknown"
  elif .change.reached == 0 then "not reached"
  else "same" end;

def detail:
  if passed | not then .reason
  elif (.differences | length) > 0 then .differences[0].kind
  elif (.change.lines // 0) == 0 then "the line was not measured. \(.change.note)"
  else "\(.comparedEpisodes) compared, \(.cutShort) cut short, \(.unconfirmedDifferences) unconfirmed differences" end;

def row: "| " + (map(. // "–" | tostring | gsub("\\|"; "\\|") | gsub("\n"; " ")) | join(" | ")) + " |";

def control:
  if . then "Control: \(outcome) after \(.episodes) episodes and \(.seconds) CPU seconds (\(detail))."
  else "Control: not run." end;

# Takes all results.
def report($sample):
  INDEX(.id) as $results
  | ["red after the cap", "different", "same", "not reached", "unknown", "does not start"] as $surviving
  | $sample | map($results[.id] + . | .outcome = outcome)
  | "| Outcome | Mutants | CPU seconds |",
    "| --- | --: | --: |",
    (("red", $surviving[], "not run") as $outcome | map(select(.outcome == $outcome))
     | [$outcome, length, (map(.seconds) | add)] | row),
    "",
    ($results.control | control),
    "",
    "| Mutant | Outcome | Episodes | Place | Mutation | Source | Detail |",
    "| --: | --- | --: | --- | --- | --- | --- |",
    ($surviving[] as $outcome | sort_by(.file, .line)[] | select(.outcome == $outcome)
     | [.id, .outcome, .episodes, "\(.file | ltrimstr("org/apache/ratis/")):\(.line) `\(.function)`", .mutation,
        "`\(.source)`", detail] | row);

# Takes the result of the control, whose change consists of the lines of all sites.
def missed($sites):
  if (.change.lines // 0) == 0 then error("no line was measured: \(.change.note // .reason)") else . end
  | (.change.missed | INDEX(.file | sub("^go.etcd.io/etcd/server/v3"; "server"))) as $files
  | $sites | map(select(.line as $line | any($files[.file].lines[]?; . == $line)));

def reach($sites):
  missed($sites) as $missed
  | control,
    "",
    "\($missed | length) of \($sites | length) candidates are on lines that never ran.",
    "The candidates are on \($sites | unique_by([.file, .line]) | length) lines; "
      + "the search measured \(.change.lines) and reached \(.change.reached).",
    (.change.note | select(. != "") | "Note: \(.)."),
    "",
    "| File | Not reached | Candidates |",
    "| --- | --: | --: |",
    ($missed | group_by(.file) | sort_by(-length)[] | .[0].file as $file
     | [$file, length, ($sites | map(select(.file == $file)) | length)] | row);
