package cli

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/text/aligned"
)

type DryRunFlag struct {
	DryRun bool `help:"Validate without changing anything."`
}

// Outcome returns done, or what a dry run says instead.
func (f DryRunFlag) Outcome(done string) string {
	if f.DryRun {
		return "would be " + strings.TrimPrefix(done, "is ")
	}
	return done
}

type RemoveFlags struct {
	DryRun bool `help:"Show what the removal would do, without changing anything."`
	Force  bool `help:"Remove it although it is in use, owes work or has a backlog, and show what that does."`
}

// removal is the output of a remove command.
type removal struct {
	Effects []string `json:"effects,omitempty"`
}

// Remove deletes the object at path and prints its title, followed by done and the effects.
func (f RemoveFlags) Remove(e *Env, path, title, done string) error {
	return f.RemoveWith(e, path, url.Values{}, title, done)
}

// RemoveWith is remove with further query parameters.
func (f RemoveFlags) RemoveWith(e *Env, path string, q url.Values, title, done string) error {
	dry := DryRunFlag{f.DryRun}
	return Call(e, func(cl *client.Client, out *removal) error {
		if f.Force {
			q.Set("force", "true")
		}
		if f.DryRun {
			q.Set("dry_run", "true")
		}
		cl = cl.WithWarnings(func(effect string) { out.Effects = append(out.Effects, effect) })
		return cl.Do(e.Ctx, http.MethodDelete, strings.TrimSuffix(path+"?"+q.Encode(), "?"), NewKey(), nil, nil)
	}, func(t *aligned.Writer, r removal) {
		Row(t, title+" "+dry.Outcome(done)+".")
		for _, effect := range r.Effects {
			Row(t, Printable(strings.ToUpper(effect[:1])+effect[1:])+".")
		}
	})
}
