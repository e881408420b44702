package jobtext_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestDoubts(t *testing.T) {
	const finds = "variables: [{name: V, job: a, pattern: x%s}]\njobs: [{id: a, on: WEB, run: {command: x}}, {id: b, on: WEB, when: {job: a}, run: {command: 'y {{V}}'}}]"
	for unit, want := range map[string]string{
		`jobs: [{id: a, on: h, run: {script: "echo {{session.day}}"}}]`:                         "stays literal in a script",
		`jobs: [{id: a, on: h, run: {script: "docker ps --format {{Names}}"}}]`:                 "",
		"variables: [{name: A, value: x}, {name: B, value: '{{A}}/y'}]":                         "stays literal in a default",
		`jobs: [{id: a, on: h, run: {command: x, env: {SHELL: /bin/bash}}}]`:                    "set run.shell: /bin/bash",
		`jobs: [{id: a, on: h, run: {command: x, shell: bash, env: {SHELL: /bin/bash}}}]`:       "",
		`jobs: [{id: a, on: h, run: {script: "cd /x\r\ncp a b\r\n"}}]`:                          "set -e",
		`jobs: [{id: a, on: h, run: {script: "# tidy\nset -eu\ncd /x\ncp a b"}}]`:               "",
		`jobs: [{id: a, on: h, run: {script: "cd /x &&\n cp a b"}}]`:                            "",
		`jobs: [{id: a, on: h, run: {script: "#!/usr/bin/python3\nimport os\nexit"}}]`:          "",
		`jobs: [{id: a, on: win, run: {script: "cd x\ncopy a b"}}]`:                             "",
		`jobs: [{id: old, on: h, run: {script: "a\nb"}}]`:                                       "",
		`jobs: [{id: a, on: h, run: {command: x, directory: ~/app}}]`:                           "absolute path",
		`jobs: [{id: a, on: h, run: {command: x, env: {PATH: "/opt/bin:$PATH", PRICE: $USD}}}]`: "PATH is used as it is written",
		strings.NewReplacer("%s", ", per_node: true", "when: {job: a}, ", "").Replace(finds):    "even if that job has failed",
		strings.Replace(finds, "%s", "", 1):                                                     "per_node",
		strings.Replace(finds, "%s", ", per_node: true", 1):                                     "",
	} {
		units, err := yamljson.Read[futago.JobUnit]([]byte("id: u\n" + unit))
		if err != nil {
			t.Fatal(err)
		}
		stored := futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{{ID: "old", Run: &futago.JobCommand{Script: "a\nb"}}}}}
		got := jobtext.Doubts(&units[0], &stored, func(on string) jobtext.Place { return jobtext.Place{Scope: on == "WEB", Windows: on == "win"} })
		if len(got) != min(len(want), 1) || !strings.Contains(strings.Join(got, ""), want) {
			t.Errorf("%s: got %q, want %q", unit, got, want)
		}
	}
}
