package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/mergepatch"
)

// maxWriteBacks bounds the attempts to change an object at a manager that has no PATCH.
const maxWriteBacks = 50

// Patch changes some fields of one object.
type Patch struct {
	Path   string
	Fields mergepatch.Object
	DryRun bool
	// Blank is the object to start from if there is none. Without it, the object must exist.
	Blank mergepatch.Object
}

// Put adds a field to a patch if its flag was given.
func Put[T any](fields mergepatch.Object, name string, flag *T) {
	if flag != nil {
		fields[name] = *flag
	}
}

// PutList adds a list to a patch if its flag was given.
func PutList(fields mergepatch.Object, name string, flag []string) {
	if flag != nil {
		fields[name] = Given(flag)
	}
}

// RemoveEmpty makes a patch remove the fields that it would set to "", where that is not a valid value.
func RemoveEmpty(fields mergepatch.Object, names ...string) {
	for _, name := range names {
		if fmt.Sprint(fields[name]) == "" {
			fields[name] = nil
		}
	}
}

// Send has the leader merge the patch, and decodes the reply into out.
func (p Patch) Send(e *Env, cl *client.Client, out any) error {
	q := url.Values{}
	if p.DryRun {
		q.Set("dry_run", "true")
	}
	if p.Blank != nil {
		q.Set("create", "true")
	}
	err := cl.Do(e.Ctx, http.MethodPatch, strings.TrimSuffix(p.Path+"?"+q.Encode(), "?"), NewKey(), p.Fields, out)
	if err == nil || e.Written.Status != http.StatusMethodNotAllowed {
		return err
	}
	for range maxWriteBacks {
		e.Written.Status = 0
		err = p.writeBack(e, cl, out)
		if e.Written.Status != http.StatusPreconditionFailed {
			break
		}
	}
	return err
}

// writeBack merges the patch here, for a manager before 0.6.0. It fails if the object changes meanwhile.
func (p Patch) writeBack(e *Env, cl *client.Client, out any) error {
	ctx := client.WithRevision(e.Ctx)
	var stored json.RawMessage
	err := cl.Get(ctx, p.Path, url.Values{"consistency": {"strong"}}, &stored)
	if p.Blank != nil && futago.CodeOf(err) == futago.CodeNotFound {
		ctx = client.WithAbsence(ctx)
		stored, err = json.Marshal(p.Blank)
	}
	if err != nil {
		return err
	}
	object, err := mergepatch.Decode(stored)
	if err != nil {
		return err
	}
	sent, _ := json.Marshal(p.Fields) // it was sent before
	fields, err := mergepatch.Decode(sent)
	if err != nil {
		return err
	}
	object = mergepatch.Apply(object, fields)
	mergepatch.ChangeMembers(object)
	return cl.Do(ctx, http.MethodPut, p.Path+DryRunQuery(p.DryRun), NewKey(), object, out)
}

// Given leaves out the empty value by which a list is emptied.
func Given(list []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return s == "" })
}
