package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/mergepatch"
)

// maxWriteBacks bounds the attempts to change an object at a manager that has no PATCH.
const maxWriteBacks = 50

// patch changes some fields of one object.
type patch struct {
	path   string
	fields mergepatch.Object
	dryRun bool
	// blank is the object to start from if there is none. Without it, the object must exist.
	blank mergepatch.Object
}

// put adds a field to a patch if its flag was given.
func put[T any](fields mergepatch.Object, name string, flag *T) {
	if flag != nil {
		fields[name] = *flag
	}
}

// putList adds a list to a patch if its flag was given.
func putList(fields mergepatch.Object, name string, flag []string) {
	if flag != nil {
		fields[name] = given(flag)
	}
}

// removeEmpty makes a patch remove the fields that it would set to "", where that is not a valid value.
func removeEmpty(fields mergepatch.Object, names ...string) {
	for _, name := range names {
		if fmt.Sprint(fields[name]) == "" {
			fields[name] = nil
		}
	}
}

// send has the leader merge the patch, and decodes the reply into out.
func (p patch) send(e *env, cl *client.Client, out any) error {
	q := url.Values{}
	if p.dryRun {
		q.Set("dry_run", "true")
	}
	if p.blank != nil {
		q.Set("create", "true")
	}
	err := cl.Do(e.ctx, http.MethodPatch, strings.TrimSuffix(p.path+"?"+q.Encode(), "?"), newKey(), p.fields, out)
	if err == nil || e.written.Status != http.StatusMethodNotAllowed {
		return err
	}
	for range maxWriteBacks {
		e.written.Status = 0
		err = p.writeBack(e, cl, out)
		if e.written.Status != http.StatusPreconditionFailed {
			break
		}
	}
	return err
}

// writeBack merges the patch here, for a manager before 0.6.0. It fails if the object changes meanwhile.
func (p patch) writeBack(e *env, cl *client.Client, out any) error {
	ctx := client.WithRevision(e.ctx)
	var stored json.RawMessage
	err := cl.Get(ctx, p.path, url.Values{"consistency": {"strong"}}, &stored)
	if p.blank != nil && futago.CodeOf(err) == futago.CodeNotFound {
		ctx = client.WithAbsence(ctx)
		stored, err = json.Marshal(p.blank)
	}
	if err != nil {
		return err
	}
	object, err := mergepatch.Decode(stored)
	if err != nil {
		return err
	}
	sent, _ := json.Marshal(p.fields) // it was sent before
	fields, err := mergepatch.Decode(sent)
	if err != nil {
		return err
	}
	object = mergepatch.Apply(object, fields)
	mergepatch.ChangeMembers(object)
	return cl.Do(ctx, http.MethodPut, p.path+dryRunQuery(p.dryRun), newKey(), object, out)
}
