package runservice

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/jobservice"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/credential"
)

// maskRuns hides the credentials of runs that a client reads.
func maskRuns(ctx context.Context, replica *task.Replica, runs []futago.Run) error {
	sessions := make([]string, len(runs))
	for i := range runs {
		sessions[i] = runs[i].Batch.Order.Session
	}
	unsealed, err := runsecrets.Finder{Replica: replica}.Unsealed(ctx, sessions...)
	if err != nil {
		return err
	}
	for i := range runs {
		run := &runs[i]
		maskOrder(&run.Batch.Order, unsealed)
		for _, result := range []*futago.RunResult{run.Result, run.Evidence} {
			if result != nil {
				result.Captured = unsealed.Values(sessions[i], jobservice.MaskFound(result.Captured))
				result.Detail = unsealed.Text(sessions[i], result.Detail)
			}
		}
	}
	return nil
}

// maskOrder hides the credentials of an order that a client reads. That includes sealed ones,
// which any other order could have opened.
func maskOrder(o *futago.RunOrder, unsealed runsecrets.Unsealed) {
	for _, text := range []*string{&o.Command, &o.User, &o.Directory, &o.OutputFile, &o.StopCommand, &o.Input} {
		*text = unsealed.Text(o.Session, credential.MaskSealed(*text))
	}
	o.Script = unsealed.Text(o.Session, o.Script)
	o.Env = unsealed.Values(o.Session, o.Env)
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
		t.HTTP.URL = unsealed.Text(o.Session, t.HTTP.URL)
		t.HTTP.Body = unsealed.Text(o.Session, t.HTTP.Body)
		t.HTTP.Headers = unsealed.Values(o.Session, t.HTTP.Headers)
		resource.Mask(&t)
		o.Task, _ = json.Marshal(t) // it was decoded from JSON
	}
}
