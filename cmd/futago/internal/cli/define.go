package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/site/kinds"
)

// Define sets job units, triggers or groups, all or none, and returns the warnings. A single
// one, named first, goes by the route that every release has.
func Define[T any](e *Env, cl *client.Client, f DryRunFlag, path, first string, list []T, force bool) ([]string, error) {
	var done httpapi.PutUnit
	q := url.Values{}
	if force {
		q.Set("force", "true")
	}
	if f.DryRun {
		q.Set("dry_run", "true")
	}
	query := strings.TrimSuffix("?"+q.Encode(), "?")
	if len(list) > 1 || f.DryRun {
		e.Written.WantsChanges = true
		err := cl.Do(e.Ctx, http.MethodPost, path+query, NewKey(), list, &done)
		return done.Doubts, err
	}
	err := cl.Do(e.Ctx, http.MethodPut, path+"/"+url.PathEscape(first)+query, NewKey(), list[0], &done)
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

// SiteZone returns the site's time zone. It is empty if there is none, or the caller cannot read it.
func SiteZone(e *Env, cl *client.Client) sitezone.Zone {
	var site sitezone.Site
	_ = cl.Get(e.Ctx, kinds.Sites.Path()+"/"+sitezone.SiteName, nil, &site) // the caller's own request reports a fault
	return sitezone.Zone(site.TimeZone)
}
