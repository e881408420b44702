package jobtext_test

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestMistakes(t *testing.T) {
	for run, refused := range map[string]bool{
		`{command: x, env: {PATH: '/opt/bin:$PATH'}}`:      true,
		`{command: x, directory: '~/app'}`:                 true,
		`{command: 'ls | head'}`:                           true,
		`{script: 'ls | grep -q x', shell: bash}`:          true,
		`{command: 'ls | head', strict: false}`:            false,
		`{script: "#!/bin/sh\nls | head"}`:                 false,
		`{script: 'ls | head', shell: bash -u}`:            false,
		`{script: 'echo {{DAY}}'}`:                         true,
		`{script: 'echo {{DAY}}', env: {DAY: '{{DAY}}'}}`:  false,
		`{script: 'docker ps --format "{{.Names}}"'}`:      false,
		`{command: x, directory: /srv, env: {PW: 'a$bc'}}`: false,
	} {
		u, err := yamljson.ReadOne[futago.JobUnit]([]byte("{id: u, variables: [{name: DAY, ask: Day}], jobs: [{id: a, on: n1, run: " + run + "}]}"))
		if err != nil {
			t.Fatal(err)
		}
		if got := jobtext.Mistakes(&u, func(string) bool { return false }); (len(got) > 0) != refused {
			t.Errorf("%s: got %v", run, got)
		}
	}
}

func TestContradictingConditions(t *testing.T) {
	for when, refused := range map[string]bool{
		`{all: [{job: a}, {job: a, ended: [abnormal]}]}`:                          true,
		`{all: [{job: a, ended: [warning]}, {all: [{time: "23:00"}, {job: a}]}]}`: true,
		`{any: [{job: a}, {job: a, ended: [abnormal]}]}`:                          false,
		`{all: [{job: a}, {job: a, ended: [any]}]}`:                               false,
		`{all: [{job: a}, {job: a, ended: [normal, warning]}]}`:                   false,
		`{all: [{job: a, values: "3"}, {job: a, ended: [abnormal]}]}`:             false,
		`{all: [{job: a}, {job: b, ended: [abnormal]}]}`:                          false,
		`{all: [{job: a}, {unit: other, job: a, ended: [abnormal]}]}`:             false,
	} {
		u, err := yamljson.ReadOne[futago.JobUnit]([]byte("{id: u, jobs: [{id: a}, {id: b}, {id: c, when: " + when + "}]}"))
		if err != nil {
			t.Fatal(err)
		}
		if got := jobtext.Mistakes(&u, func(string) bool { return false }); (len(got) > 0) != refused {
			t.Errorf("%s: got %v", when, got)
		}
	}
}
