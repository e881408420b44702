package batch_test

import (
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/yamljson"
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
