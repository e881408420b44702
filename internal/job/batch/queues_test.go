package batch_test

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestQueueOrder(t *testing.T) {
	const base = "{id: a, queue: p, jobs: [{id: x, queue: q}, {id: y}]}\n---\n"
	for text, refused := range map[string]bool{
		"{id: b, queue: p, jobs: [{id: x, queue: q}]}":                               false,
		"{id: b, queue: q, jobs: [{id: x, queue: p}]}":                               true,
		"{id: b, jobs: [{id: x, queue: p, start: {unit: a}}]}":                       true,
		"{id: b, jobs: [{id: x, queue: p, start: {unit: a, job: y}}]}":               false,
		"{id: b, queue: p, jobs: [{id: x, start: {unit: b, job: x}}]}":               false,
		"{id: b, queue: p, jobs: [{id: x, start: {unit: missing}}]}":                 false,
		"{id: b, if_busy: wait, jobs: [{id: x, start: {unit: b, job: y}}, {id: y}]}": true,
	} {
		list, err := yamljson.Read[futago.JobUnit]([]byte(base + text))
		if err != nil {
			t.Fatal(err)
		}
		if err := batch.CheckQueueOrder(map[futago.JobID]*futago.JobUnit{"a": &list[0], "b": &list[1]}); (err != nil) != refused {
			t.Errorf("%s: got %v", text, err)
		}
	}
}

func TestQueueSources(t *testing.T) {
	const (
		source = "{id: u, jobs: [{id: first, queue: q, jobs: [{id: x}]}, {id: between, when: {job: first}}, "
		uses   = "jobs: [{id: y, run: {command: 'y {{end.x}}'}}]}]}"
	)
	for net, warned := range map[string]bool{
		"{id: second, queue: q, " + uses:                                                 true,
		"{id: second, queue: p, " + uses:                                                 false,
		"{id: second, queue: q, when: {job: first}, " + uses:                             false,
		"{id: second, queue: q, when: {all: [{job: between}]}, " + uses:                  false,
		"{id: z}, {id: second, queue: q, when: {any: [{job: first}, {job: z}]}, " + uses: true,
		"{id: second, queue: q, jobs: [{id: y, run: {command: 'y {{end.between}}'}}]}]}": true,
		"{id: second, queue: q, run: {command: 'y {{end.x}}'}}]}":                        false,
	} {
		u, err := yamljson.ReadOne[futago.JobUnit]([]byte(source + net))
		if err != nil {
			t.Fatal(err)
		}
		err = batch.CheckQueueSources(map[futago.JobID]*futago.JobUnit{"u": &u}, &u)
		if (err != nil) != warned {
			t.Errorf("%s: got %v", net, err)
		}
	}
}
