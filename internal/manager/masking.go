package manager

import (
	"bytes"
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/credential"
)

// maskRun hides the credentials of a run that a client reads.
func maskRun(run *futago.Run) {
	maskOrder(&run.Batch.Order)
	for _, result := range []*futago.RunResult{run.Result, run.Evidence} {
		if result != nil {
			result.Captured = maskFound(result.Captured)
		}
	}
}

// maskOrder hides the credentials of an order that a client reads. That includes sealed ones,
// which any other order could have opened.
func maskOrder(o *futago.RunOrder) {
	for _, text := range []*string{&o.Command, &o.User, &o.Directory, &o.OutputFile, &o.StopCommand} {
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

// maskAudit hides the credentials that an earlier release recorded in the audit trail.
func maskAudit(entries []access.Entry) {
	for _, e := range entries {
		for i, c := range e.Changes {
			k := kinds.At("/api/v1/" + path.Dir(c.Object))
			if k == nil {
				continue
			}
			for _, doc := range []*json.RawMessage{&e.Changes[i].Before, &e.Changes[i].After} {
				// The routes of some kinds show another form, which stays if it has nothing to mask.
				if masked, err := k.JSON().Mask(*doc); err == nil && bytes.Count(masked, []byte(futago.Masked)) > bytes.Count(*doc, []byte(futago.Masked)) {
					*doc = masked
				}
			}
		}
	}
}

// receiversOf lists where the jobs of a net send a variable: nodes, servers and other units.
func receiversOf(j futago.Job, variable string) (list [][2]string) {
	for _, child := range j.Jobs {
		list = append(list, receiversOf(child, variable)...)
	}
	uses := false
	j.Jobs = nil
	j.MapTexts(func(text string, _ bool) string {
		uses = uses || slices.ContainsFunc(futago.ParseJobText(text), func(p futago.JobText) bool { return p.Variable == variable })
		return text
	})
	if uses && j.On != "" {
		list = append(list, [2]string{"on", j.On})
	}
	if uses && j.HTTP != nil {
		list = append(list, [2]string{"url", strings.ToLower(credential.Origin(j.HTTP.URL))})
	}
	if uses && j.Start != nil {
		list = append(list, [2]string{"start", string(j.Start.Unit)})
	}
	return list
}

// checkReceivers refuses to keep a secret variable that would go where it did not before.
func checkReceivers(next, stored *futago.JobUnit, variable string) error {
	known := receiversOf(stored.Job, variable)
	for _, r := range receiversOf(next.Job, variable) {
		if !slices.Contains(known, r) {
			return resource.Retargeted("variable "+variable, r[0])
		}
	}
	return nil
}
