package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"

	"github.com/futago/futago/httpapi/internal/monitorapi"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// asOperation admits the visitor of a page to a REST operation, and returns that operation's context.
func asOperation(r *http.Request, id string, need rest.Need) (context.Context, error) {
	v, _ := r.Context().Value(visitorKey{}).(visitor)
	c, err := v.caller.meet(id, need)
	return context.WithValue(r.Context(), callerKey{}, c), cmp.Or(v.err, err)
}

func (a *API) objectsForPage(r *http.Request, k resource.Kind) ([]json.RawMessage, error) {
	c := collectionFor(k)
	ctx, err := asOperation(r, "list-"+k.Describe().Plural, c.readers)
	if err != nil {
		return nil, err
	}
	list, err := c.list.read(ctx, a.services(ctx), record.Range{})
	docs := make([]json.RawMessage, len(list))
	for i := 0; err == nil && i < len(list); i++ {
		docs[i], err = json.Marshal(list[i].value)
	}
	return docs, err
}

func (a *API) proposalForPage(r *http.Request, id uint64) (*discovery.ScanProposal, error) {
	ctx, err := asOperation(r, "get-scan-proposal", rest.Only(futago.RoleViewer))
	if err != nil {
		return nil, err
	}
	return monitorapi.Proposal(ctx, server{a}.Caller(ctx), id)
}
