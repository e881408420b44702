package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// Define sets job units, triggers or groups, all or none, and returns the warnings. A single
// one, named first, goes by the route that every release has.
func Define[T any](e *Env, cl *client.Client, f DryRunFlag, path, first string, list []T) ([]string, error) {
	var done httpapi.PutUnit
	if len(list) > 1 || f.DryRun {
		e.Written.WantsChanges = true
		err := cl.Do(e.Ctx, http.MethodPost, path+DryRunQuery(f.DryRun), NewKey(), list, &done)
		return done.Doubts, err
	}
	err := cl.Do(e.Ctx, http.MethodPut, path+"/"+url.PathEscape(first), NewKey(), list[0], &done)
	return done.Doubts, err
}

// Defined returns what "set -o json" prints after [define]: a single object as it is now stored,
// and otherwise an empty one.
func Defined(e *Env, cl *client.Client, f DryRunFlag, path, first string, count int) json.RawMessage {
	if f.DryRun || count > 1 {
		return json.RawMessage("{}")
	}
	return StoredObject(e, cl, path+"/"+url.PathEscape(first), first)
}

// StoredObject reads an object that was just set. It is empty if the output is a table, or the read fails.
func StoredObject(e *Env, cl *client.Client, path, name string) json.RawMessage {
	empty := json.RawMessage("{}")
	if !e.Structured() {
		return empty
	}
	var stored json.RawMessage
	err := cl.Get(e.Ctx, path, url.Values{"consistency": {"strong"}}, &stored)
	if err != nil {
		fmt.Fprintf(e.Err, "Warning: %s was set, but cannot be shown: %s\n", name, Printable(err.Error()))
		return empty
	}
	return stored
}

// NoteSchedules prints the warnings about triggers that were just set.
func NoteSchedules(e *Env, cl *client.Client, set []futago.Trigger, dryRun bool) {
	var all []futago.TriggerStatus
	if !dryRun {
		_ = cl.Get(e.Ctx, client.TriggersPath, nil, &all) // futago triggers shows them too
	}
	for _, t := range set {
		noteZone(e, cl, t)
		for _, st := range all {
			for _, w := range append(st.Warnings, st.Problem) {
				if st.Name == t.Name && w != "" {
					fmt.Fprintf(e.Err, "Warning: trigger %s: %s\n", t.Name, Printable(w))
				}
			}
		}
	}
}

// noteZone says when a schedule runs in UTC only because it names no zone.
func noteZone(e *Env, cl *client.Client, t futago.Trigger) {
	if t.Schedule == nil || t.Schedule.TimeZone != "" || t.Schedule.Calendar != "" {
		return
	}
	fmt.Fprintf(e.Err, "Trigger %s has no time_zone, so its schedule is in UTC.\n", t.Name)
	if u, err := cl.JobUnit(e.Ctx, t.Start.Unit); err == nil && u.TimeZone != "" && u.TimeZone != "UTC" {
		fmt.Fprintf(e.Err, "Warning: its unit %s is in %s; set schedule.time_zone if you mean that.\n", u.ID, u.TimeZone)
	}
}
