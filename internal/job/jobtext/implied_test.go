package jobtext_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestImpliedUses(t *testing.T) {
	const named = "[{use find}]"
	for jobs, want := range map[string]string{
		`{id: find}, {id: use, USE}`:                                                                       named,
		`{id: find}, {id: use, when: {variable: V, is: x}}`:                                                named,
		`{id: find}, {id: use, when: {job: find}, USE}`:                                                    "[]",
		`{id: find}, {id: use, when: {job: find, ended: any}, USE}`:                                        "[]",
		`{id: find}, {id: use, when: {unit: other, job: find}, USE}`:                                       named,
		`{id: find}, {id: use, run: {command: 'echo {{end.find}}'}}`:                                       "[]",
		`{id: a}, {id: find, when: {job: a}}, {id: use, when: {job: a}, USE}`:                              named,
		`{id: find}, {id: a, when: {job: find}}, {id: use, when: {job: a}, USE}`:                           "[]",
		`{id: find}, {id: a, when: {job: find}, if_unmet: 0}, {id: use, when: {job: a}, USE}`:              named,
		`{id: find}, {id: a, when: {job: find}}, {id: use, when: {job: a, ended: any}, USE}`:               named,
		`{id: find}, {id: a, when: {job: find, ended: any}}, {id: use, when: {job: a}, USE}`:               named,
		`{id: find}, {id: a, when: {job: find}}, {id: use, when: {any: [{job: a}, {elapsed: 1m}]}, USE}`:   named,
		`{id: find}, {id: a}, {id: use, when: {any: [{job: find}, {job: a}]}, USE}`:                        named,
		`{id: find}, {id: use, when: {any: [{job: find}, {job: find, ended: warning}]}, USE}`:              "[]",
		`{id: find}, {id: a}, {id: use, when: {all: [{job: find, ended: any}, {job: a}]}, USE}`:            "[]",
		`{id: n, jobs: [{id: find}]}, {id: use, when: {job: n}, USE}`:                                      "[]",
		`{id: find}, {id: n, when: {all: [{job: find}, {elapsed: 1m}]}, jobs: [{id: a}, {id: use, USE}]}`:  "[]",
		`{id: find}, {id: a, when: {job: find}}, {id: n, when: {job: a}, jobs: [{id: b}, {id: use, USE}]}`: "[]",
	} {
		text := "{id: u, variables: [{name: V, job: find, pattern: '(.*)'}], jobs: [" + jobs + "]}"
		u, err := yamljson.ReadOne[futago.JobUnit]([]byte(strings.ReplaceAll(text, "USE", "run: {command: 'echo {{V}}'}")))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(jobtext.ImpliedUses(&u)); got != want {
			t.Errorf("%s: %s, want %s", jobs, got, want)
		}
	}
}
