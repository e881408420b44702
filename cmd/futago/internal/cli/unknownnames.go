package cli

import (
	"net/url"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/human"
)

// A filter that finds nothing may have a misspelt name. These return an error if neither an object
// nor a history has that name. They return nil if they cannot tell.

func KnownNode(e *Env, cl *client.Client, id futago.FacilityID) error {
	history, err := cl.WithoutWarnings().Runs(e.Ctx, futago.RunQuery{Facility: id, Limit: 1})
	if err != nil || len(history.Runs) > 0 {
		return nil //nolint:nilerr // it cannot tell
	}
	return knownObject(e, cl, "node", NodesPath, string(id))
}

func KnownUnit(e *Env, cl *client.Client, id futago.JobID) error {
	history, err := cl.WithoutWarnings().Sessions(e.Ctx, futago.SessionQuery{Unit: id, Limit: 1})
	if err != nil || len(history.Sessions) > 0 {
		return nil //nolint:nilerr // it cannot tell
	}
	return knownObject(e, cl, "job unit", "/api/v1/jobs", string(id))
}

func knownObject(e *Env, cl *client.Client, kind, path, id string) error {
	type object struct {
		ID string `json:"id"`
	}
	err := cl.Get(e.Ctx, path+"/"+url.PathEscape(id), nil, &object{})
	if futago.CodeOf(err) != futago.CodeNotFound {
		return nil
	}
	var all []object
	_ = cl.Get(e.Ctx, path, nil, &all) // without them, there is no suggestion
	names := make([]string, len(all))
	for i := range all {
		names[i] = all[i].ID
	}
	refusal := futago.Errorf(futago.CodeNotFound, "there is no %s %q", kind, id)
	if meant := human.Nearest(id, names); meant != "" {
		return refusal.WithAction("did you mean %s?", meant)
	}
	return refusal
}
