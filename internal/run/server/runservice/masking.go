package runservice

import (
	"encoding/json"
	"maps"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/jobservice"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
)

// maskRun hides the credentials of a run that a client reads.
func maskRun(run *futago.Run) {
	maskOrder(&run.Batch.Order)
	for _, result := range []*futago.RunResult{run.Result, run.Evidence} {
		if result != nil {
			result.Captured = jobservice.MaskFound(result.Captured)
		}
	}
}

// maskOrder hides the credentials of an order that a client reads. That includes sealed ones,
// which any other order could have opened.
func maskOrder(o *futago.RunOrder) {
	for _, text := range []*string{&o.Command, &o.User, &o.Directory, &o.OutputFile, &o.StopCommand, &o.Input} {
		*text = credential.MaskSealed(*text)
	}
	o.Env = maps.Clone(o.Env)
	for name, value := range o.Env {
		o.Env[name] = credential.MaskSealed(value)
	}
	resource.Mask(o)
	if o.Task == nil {
		return
	}
	o.Task = json.RawMessage(credential.MaskSealed(string(o.Task)))
	var t futago.JobTask
	if json.Unmarshal(o.Task, &t) == nil && t.HTTP != nil {
		resource.Mask(&t)
		o.Task, _ = json.Marshal(t) // it was decoded from JSON
	}
}
