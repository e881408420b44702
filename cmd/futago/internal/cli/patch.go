package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/resource/mergepatch"
)

// Patch changes some fields of one object.
type Patch struct {
	Path   string
	Fields mergepatch.Object
	DryRun bool
	// Create starts from an empty object if there is none. Without it, the object must exist.
	Create bool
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
	if p.Create {
		q.Set("create", "true")
	}
	return cl.Do(e.Ctx, http.MethodPatch, strings.TrimSuffix(p.Path+"?"+q.Encode(), "?"), NewKey(), p.Fields, out)
}

// Given leaves out the empty value by which a list is emptied.
func Given(list []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return s == "" })
}
