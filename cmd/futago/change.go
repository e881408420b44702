package main

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"text/tabwriter"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/warning"
)

type dryRunFlag struct {
	DryRun bool `help:"Validate without changing anything."`
}

// outcome returns done, or what a dry run says instead.
func (f dryRunFlag) outcome(done string) string {
	if f.DryRun {
		return "would be " + strings.TrimPrefix(done, "is ")
	}
	return done
}

type removeFlags struct {
	DryRun bool `help:"Show what the removal would do, without changing anything."`
	Force  bool `help:"Remove it although it is in use, and show what that does to its users."`
}

// removal is the output of a remove command.
type removal struct {
	Effects []string `json:"effects,omitempty"`
}

// remove deletes the object at path and prints its title, followed by done and the effects.
func (f removeFlags) remove(e *env, path, title, done string) error {
	return f.removeWith(e, path, url.Values{}, title, done)
}

// removeWith is remove with further query parameters.
func (f removeFlags) removeWith(e *env, path string, q url.Values, title, done string) error {
	dry := dryRunFlag{f.DryRun}
	return call(e, func(cl *client.Client, out *removal) error {
		if f.Force {
			q.Set("force", "true")
		}
		if f.DryRun {
			q.Set("dry_run", "true")
		}
		ctx := warning.WithReceiver(e.ctx, func(effect string) { out.Effects = append(out.Effects, effect) })
		return cl.Do(ctx, http.MethodDelete, strings.TrimSuffix(path+"?"+q.Encode(), "?"), newKey(), nil, nil)
	}, func(t *tabwriter.Writer, r removal) {
		row(t, title+" "+dry.outcome(done)+".")
		for _, effect := range r.Effects {
			row(t, printable(strings.ToUpper(effect[:1])+effect[1:])+".")
		}
	})
}

type referencesCmd struct {
	Object string `arg:"" optional:"" help:"List the users of this object instead, such as scopes/SHOP or monitors/ping."`
}

// Run lists references.
func (c *referencesCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *[]resource.Link) error {
		return cl.Get(e.ctx, resource.ReferencesPath, url.Values{"to": {c.Object}}, out)
	}, func(t *tabwriter.Writer, links []resource.Link) {
		switch {
		case len(links) > 0 && c.Object == "":
			row(t, "KIND", "NAME", "FIELD", "MISSING OR UNSUITABLE")
		case len(links) > 0:
			row(t, "KIND", "NAME", "FIELD", "USES")
		case c.Object == "":
			row(t, "Every reference leads to an object.")
		default:
			row(t, fmt.Sprintf("Nothing uses %s.", printable(c.Object)))
		}
		for _, l := range links {
			row(t, l.Kind, l.Object, printable(l.Field), printable(cmp.Or(l.Problem, l.To.Class+" "+l.To.Name)))
		}
	})
}
