package futago_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// unitOf reads the jobs of a unit.
func unitOf(t *testing.T, jobs string) futago.JobUnit {
	t.Helper()
	list, err := yamljson.Read[futago.JobUnit]([]byte("id: u\n" + jobs))
	if err != nil || len(list) != 1 {
		t.Fatalf("%v in\n%s", err, jobs)
	}
	return list[0]
}

func TestJobUnit_Validate(t *testing.T) {
	good := unitOf(t, `
time_zone: Asia/Tokyo
variables:
  - {name: DIR, value: /srv}
  - {name: FILE, job: a, pattern: 'wrote (\S+)'}
jobs:
  - {id: a, on: web, nodes: failover, queue: q, run: {command: "dump {{DIR}} {{node.id}} {{.Go}}"}, ends: {normal: "0, 3..5", warning: "..-1"}}
  - {id: b, on: "{{trigger.node}}", when: {job: a, ended: [normal, warning]}, run: {script: "echo {{anything}}"}}
  - id: net
    when: {any: [{job: b}, {time: "26:30"}, {unit: other, within: 2h}, {variable: FILE, is: ""}]}
    decided_by: [c]
    jobs:
      - {id: c, on: web, transfer: {from: db, path: "{{FILE}}", directory: /in, mode: "0644"}}
      - {id: d, when: {job: c}, approval: {question: "{{end.b}}?"}}
`)
	if err := good.Validate(); err != nil {
		t.Fatal(err)
	}
	run := ", on: n, run: {command: x}}\n"
	for jobs, want := range map[string]string{
		"jobs: []":                                     "the net is empty",
		"run: {command: x}\non: n":                     "must be a plain job net",
		"jobs: [{id: -a" + run + "]":                   `"-a" is not a valid job ID`,
		"jobs: [{id: a" + run + ", {id: a" + run + "]": `job "a" appears twice`,
		"jobs: [{id: a.send" + run + ", {id: a, on: n, transfer: {}}]": `job "a.send" appears twice`,
		"jobs: [{id: a}]": `job "a": it specifies 0 actions`,
		"jobs: [{id: a, on: n, run: {command: x}, http: {url: x}}]":                         "it specifies 2 actions",
		"jobs: [{id: a, on: n, run: {}}]":                                                   "the command is missing",
		"jobs: [{id: a, run: {command: x}}]":                                                "it has no target node",
		"jobs: [{id: a, on: n, approval: {question: x}}]":                                   "does not run on a node",
		"jobs: [{id: a, on: n, http: {url: example.com}}]":                                  "is not a valid URL",
		"jobs: [{id: a, on: n, file: {path: x, event: seen}}]":                              `event "seen" of a file is unknown`,
		"jobs: [{id: a, on: n, transfer: {from: m, path: x, directory: y, mode: rw}}]":      `mode "rw" is not valid`,
		"jobs: [{id: a, queue: q, jobs: [{id: b, queue: q" + run + "]}]":                    "holds a slot of queue q",
		"jobs: [{id: a, nodes: some" + run + "]":                                            `nodes "some" is unknown`,
		"jobs: [{id: a, ends: {normal: 5..1}" + run + "]":                                   `"5..1" is not a valid list of values`,
		"jobs: [{id: a, ends: {warning: few}" + run + "]":                                   `"few" is not a valid list of values`,
		"decided_by: b\njobs: [{id: a" + run + "]":                                          `decided_by names "b"`,
		"jobs: [{id: a, repeat: {times: 1}" + run + "]":                                     "it repeats 1 times",
		"jobs: [{id: a, repeat: {times: 2, until: fine}" + run + "]":                        `status "fine" is unknown`,
		"jobs: [{id: a, repeat: {times: 2, interval: -1s}" + run + "]":                      "interval -1s is out of range",
		"jobs: [{id: a, deadlines: {must: end}" + run + "]":                                 "a deadline needs one time",
		"jobs: [{id: a, deadlines: {must: end, elapsed: 1h, else: skip}" + run + "]":        `a job that must end cannot have else: "skip"; use one of ["hold" "stop"]`,
		"jobs: [{id: a, deadlines: {must: end, time: '48:00'}" + run + "]":                  `"48:00" is not a valid time of day`,
		"jobs: [{id: a, when: {job: a}" + run + "]":                                         "it waits for itself",
		"jobs: [{id: a, when: {job: b}" + run + "]":                                         `it waits for "b", which is not a job of its net; the unit has no such job`,
		"jobs: [{id: a, when: {job: c}" + run + ", {id: b, jobs: [{id: c" + run + "]}]":     `it waits for "c", which is not a job of its net; put the condition on its parent net`,
		"jobs: [{id: a, when: {job: b, time: '10:00'}" + run + "]":                          "a condition specifies 2 types",
		"jobs: [{id: a, when: {time: '10:00', ended: any}" + run + "]":                      "nothing that they apply to",
		"jobs: [{id: a, when: {variable: X, is: x}" + run + "]":                             `variable "X" is unknown here`,
		"jobs: [{id: a, when: {all: []}" + run + "]":                                        "a group of conditions is empty",
		"jobs: [{id: a, on: n, run: {command: 'x {{DAY}}'}}]":                               `variable "DAY" is unknown here`,
		"jobs: [{id: a, approval: {question: 'x {{node.id}}'}}]":                            `variable "node.id" is unknown here`,
		"time_zone: Mars/Olympus\njobs: [{id: a" + run + "]":                                "time_zone",
		"variables: [{name: A-B, value: x}]\njobs: [{id: a" + run + "]":                     `variable "A-B": the name is not valid`,
		"variables: [{name: A}]\njobs: [{id: a" + run + "]":                                 "it has no source",
		"variables: [{name: A, ask: x, type: number, value: b}]\njobs: [{id: a" + run + "]": `"b" is not a valid number`,
		"variables: [{name: A, job: b, pattern: x}]\njobs: [{id: a" + run + "]":             `job "b" does not exist or has no output`,
		"variables: [{name: A, job: a, pattern: '('}]\njobs: [{id: a" + run + "]":           `pattern "(" is not valid`,

		"time_zone: Local\njobs: [{id: a" + run + "]":                                                                              `time_zone "Local" is unknown`,
		"jobs: [{id: a, on: n, run: {command: x, env: {A=B: x}}}]":                                                                 `"A=B" is not a valid environment variable name`,
		"jobs: [{id: a, on: n, run: {command: x, grace: -1s}}]":                                                                    "grace -1s is out of range",
		"jobs: [{id: a, on: n, file: {path: x, settled: -1s}}]":                                                                    "settled -1s is out of range",
		"jobs: [{id: a, on: n, http: {url: 'http://x', timeout: 9999h}}]":                                                          "timeout 9999h0m0s is out of range",
		"jobs: [{id: a, on: n, transfer: {from: '{{X}}', path: x, directory: y}}]":                                                 `variable "X" is unknown here`,
		"jobs: [{id: a, on: '{{node.id}}', run: {command: x}}]":                                                                    `variable "node.id" is unknown here`,
		"jobs: [{id: a, when: {all: [" + strings.Repeat("{elapsed: 1s},", futago.MaxJobConditions) + "{elapsed: 1s}]}" + run + "]": "conditions",
		"jobs: [{id: a, deadlines: [" + strings.Repeat("{must: end, elapsed: 1s},", 21) + "]" + run + "]":                          "21 deadlines",

		"variables: [{name: A, type: secret, value: x, choices: [x]}]\njobs: [{id: a" + run + "]":               "a secret cannot have choices",
		"variables: [{name: A, type: secret, value: x}]\njobs: [{id: a, approval: {question: '{{A}}?'}}]":       `variable "A" is secret, and cannot be read here`,
		"variables: [{name: A, type: secret, value: x}]\njobs: [{id: a, when: {variable: A, is: x}" + run + "]": `variable "A" is secret`,
		"variables: [{name: A, type: secret, value: x}]\njobs: [{id: a, on: '{{A}}', run: {command: x}}]":       `variable "A" is secret`,

		// Circles, over conditions, nets and variables.
		"jobs: [{id: a, when: {job: c}" + run + ", {id: b, when: {job: a}" + run + ", {id: c, when: {job: b}" + run + "]": `jobs "a", "c", "b" wait for each other in a cycle`,
		"variables: [{name: A, job: a, pattern: x}]\njobs: [{id: a, on: n, run: {command: '{{A}}'}}]":                     `job "a" waits for itself; it cannot use its own output`,
		"jobs: [{id: a, jobs: [{id: b, on: n, run: {command: 'x {{end.c}}'}}]}, {id: c, when: {job: a}" + run + "]":       `jobs "a", "b", "c" wait for each other`,
	} {
		u := unitOf(t, strings.ReplaceAll(jobs, "}}\n", "}}"))
		if err := u.Validate(); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n\tgives %v\n\twant  %s", jobs, err, want)
		}
	}
}

func TestParseJobText(t *testing.T) {
	for text, want := range map[string][]futago.JobText{
		"":                          nil,
		"plain {{ text {{.Names}}":  {{Literal: "plain {{ text {{.Names}}"}},
		"a {{X}}{{ node.a@b |raw}}": {{Literal: "a "}, {Variable: "X"}, {Variable: "node.a@b", Raw: true}},
		"{{{X}}}":                   {{Literal: "{"}, {Variable: "X"}, {Literal: "}"}},
		"{{a b}} {{c}}":             {{Literal: "{{a b}} "}, {Variable: "c"}},
	} {
		if d := cmp.Diff(want, futago.ParseJobText(text)); d != "" {
			t.Errorf("%q: %s", text, d)
		}
	}
}

// A long text takes no longer than it is long: it is read whenever the log is applied.
func TestParseJobText_Long(t *testing.T) {
	text := strings.Repeat("{", 4<<20) + "}}"
	if got := futago.ParseJobText(text); len(got) != 1 || got[0].Literal != text {
		t.Errorf("%d pieces", len(got))
	}
}

func TestJobValues_Has(t *testing.T) {
	for values, want := range map[futago.JobValues][]int{
		"": nil, "0": {0}, "-1..1, 3": {-1, 0, 1, 3}, "..-2": {-3, -2}, "2..": {2, 3}, "..": nil, "x": nil,
	} {
		var got []int
		for n := -3; n <= 3; n++ {
			if values.Has(n) {
				got = append(got, n)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q has %v, want %v", values, got, want)
		}
	}
}

func TestClockTime_On(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	day := time.Date(2027, 3, 27, 20, 0, 0, 0, berlin) // clocks are set forward in the night that follows
	for text, want := range map[futago.ClockTime]string{"00:00": "2027-03-26T23:00:00Z", "25:30": "2027-03-28T00:30:00Z", "27:30": "2027-03-28T01:30:00Z"} {
		if got, err := text.On(day); err != nil || got.UTC().Format(time.RFC3339) != want {
			t.Errorf("%s is %v, %v, want %s", text, got.UTC(), err, want)
		}
	}
	for _, text := range []futago.ClockTime{"", "7:30", "07:60", "48:00", "+1:00", "07:30:00"} {
		if _, err := text.On(day); futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%q is taken: %v", text, err)
		}
	}
}
