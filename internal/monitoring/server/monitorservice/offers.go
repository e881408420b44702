package monitorservice

import (
	"context"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

var foundQuery = serve.Query[monitoring.Found]{Path: "/peer/v1/found-services", What: "the services of hosts"}

func (s Service) answerFound(ctx context.Context, params url.Values) (monitoring.Found, error) {
	e, err := s.MonitorEngine()
	if err != nil {
		return monitoring.Found{}, err
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return monitoring.Found{}, err
	}
	found, err := e.Found(ctx, futago.FacilityID(params.Get("node")))
	if err == nil {
		found.Dismissed, _, err = discovery.Dismissals.Get(ctx, replica.Records(), params.Get("node"))
	}
	return found, err
}

func (s Service) FoundOn(ctx context.Context, node futago.FacilityID) (monitoring.Found, error) {
	return foundQuery.Ask(ctx, s.Host, url.Values{"node": {string(node)}}, s.answerFound)
}

func (s Service) DismissOffer(ctx context.Context, a service.Actor, d discovery.OfferDismissal) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	survey, err := s.TemplateOwners(ctx)
	if err != nil {
		return err
	}
	if _, err := templates.Find(survey.Available(), d.Template); err != nil && !d.Undo {
		return err
	}
	return s.WriteRecords(ctx, a, discovery.Sequence, func(b *record.Batch) error {
		return dismiss(ctx, replica.Records(), replica.Machine.Index(), b, d)
	})
}

// dismiss also deletes some dismissals of removed nodes.
func dismiss(ctx context.Context, r record.Reader, x *node.Index, b *record.Batch, d discovery.OfferDismissal) error {
	const maxPruned, maxDismissals = 100, 1000
	if _, exists := x.Node(d.Node); !exists {
		return futago.Errorf(futago.CodeNotFound, "there is no node %q", d.Node)
	}
	docs, err := r.Scan(ctx, string(discovery.Dismissals), record.Range{})
	if err != nil {
		return err
	}
	for _, doc := range docs {
		if _, exists := x.Node(futago.FacilityID(doc.Name)); !exists && len(b.Writes) < maxPruned {
			discovery.Dismissals.Delete(b, doc.Name)
		}
	}
	names, _, err := discovery.Dismissals.Get(ctx, r, string(d.Node))
	if err != nil {
		return err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == d.Key() })
	if !d.Undo && len(names) >= maxDismissals {
		return futago.Errorf(futago.CodeInvalid, "dismissed: has more than %d entries", maxDismissals)
	}
	if !d.Undo {
		names = append(names, d.Key())
	}
	if len(names) == 0 {
		discovery.Dismissals.Delete(b, string(d.Node))
		return nil
	}
	slices.Sort(names)
	return discovery.Dismissals.Put(b, string(d.Node), names)
}
