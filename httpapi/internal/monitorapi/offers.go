package monitorapi

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/site/service"
)

func offerRoutes(r routes) {
	tags := []string{"monitoring"}
	list := huma.Operation{
		OperationID: "list-offers", Path: discovery.OffersPath, Tags: tags, Summary: "List a host's services with the templates that suit them",
		Description: "The node's agent is asked now. For a scope, such as ALL, only the open offers of its nodes are listed. " +
			"To accept an offer, POST its template, use and values to " + templates.UsesPath + ".",
	}
	rest.Errors(&list, http.StatusNotFound, http.StatusConflict)
	rest.Handle(r, list, rest.Reads("monitors"), func(ctx context.Context, _ service.Monitors, in *templateUsesInput) (discovery.NodeOffers, error) {
		site, err := readOfferSite(ctx, r.Caller(ctx))
		if err != nil {
			return discovery.NodeOffers{}, err
		}
		id := futago.FacilityID(in.Node)
		if site.isScope(id) {
			return site.openOffers(ctx, id), nil
		}
		return site.offers(ctx, id)
	})
	dismiss := huma.Operation{
		OperationID: "dismiss-offer", Method: http.MethodPost, Path: discovery.DismissalsPath, Tags: tags, Summary: "Dismiss a node's offer, or undo that",
		Description: "It stays dismissed, also if the service is restarted or the node is rewritten.",
	}
	rest.Errors(&dismiss, http.StatusNotFound)
	rest.Handle(r, dismiss, rest.Writes("monitors"), func(ctx context.Context, monitors service.Monitors, in *rest.Body[discovery.OfferDismissal]) (discovery.OfferDismissal, error) {
		return in.Body, monitors.DismissOffer(ctx, r.Actor(ctx), in.Body)
	})
}

// offerSite is what offers depend on, as far as the caller may read it.
type offerSite struct {
	templates.Site
	all      []templates.Available
	monitors service.Monitors
}

func readOfferSite(ctx context.Context, c rest.Caller) (s offerSite, err error) {
	s.monitors = c.Monitors
	if s.Index, err = c.Nodes.Repository(ctx); err != nil {
		return s, err
	}
	if s.all, err = availableTemplates(ctx, c); err != nil {
		return s, err
	}
	if s.Monitors, err = service.All(ctx, c.Objects, monitoring.Monitors); err != nil {
		return s, err
	}
	credentials, err := service.All(ctx, c.Objects, monitoring.Credentials)
	s.Credentials = monitoring.NewCredentialSet(credentials)
	if futago.CodeOf(err) == futago.CodeForbidden { // the offers then name none
		return s, nil
	}
	return s, err
}

func (s offerSite) offers(ctx context.Context, node futago.FacilityID) (discovery.NodeOffers, error) {
	n, exists := s.Index.Node(node)
	if !exists {
		return discovery.NodeOffers{}, futago.Errorf(futago.CodeNotFound, "there is no node %q", node)
	}
	found, err := s.monitors.FoundOn(ctx, node)
	if err != nil {
		return discovery.NodeOffers{}, err
	}
	return discovery.OffersOf(s.all, s.Site, &n, found), nil
}

func (s offerSite) isScope(id futago.FacilityID) bool {
	_, found := s.Index.Scope(id)
	return found
}

// Limits of asking many agents.
const (
	maxAsked  = 200 // at a time
	askingFor = 20 * time.Second
)

// answer is the offers of one node, or why there are none.
type answer struct {
	discovery.NodeOffers
	err error
}

// ask returns the offers of several nodes, in their order.
func (s offerSite) ask(ctx context.Context, nodes []futago.FacilityID) []answer {
	ctx, cancel := context.WithTimeout(ctx, askingFor)
	defer cancel()
	answers, slots := make([]answer, len(nodes)), make(chan struct{}, maxAsked)
	var asking sync.WaitGroup
	for i, node := range nodes {
		slots <- struct{}{}
		asking.Go(func() {
			defer func() { <-slots }()
			answers[i].err = ctx.Err()
			if answers[i].err == nil {
				answers[i].NodeOffers, answers[i].err = s.offers(ctx, node)
			}
		})
	}
	asking.Wait()
	return answers
}

// openOffers lists the services of a scope's nodes that could be monitored, and are not.
func (s offerSite) openOffers(ctx context.Context, scope futago.FacilityID) discovery.NodeOffers {
	nodes := slices.DeleteFunc(slices.Clone(s.Index.Nodes(scope)), func(id futago.FacilityID) bool {
		n, _ := s.Index.Node(id)
		return n.Unmanaged
	})
	out := discovery.NodeOffers{Services: []discovery.OfferedService{}}
	for i, a := range s.ask(ctx, nodes) {
		if n, _ := s.Index.Node(nodes[i]); a.err != nil && n.Platform == futago.PlatformLinux {
			out.Unanswered = append(out.Unanswered, n.ID)
		}
		out.Services = append(out.Services, a.Open(nodes[i])...)
	}
	return out
}

// offeredValues returns the values that an intent takes from offers, as in [templates.TemplateIntent]. Unless it asks for them, those
// are only of a node that gets the template now, for a service that no other host can reach.
func offeredValues(ctx context.Context, c rest.Caller, in *templates.TemplateIntent) (map[string]map[string]string, error) {
	all, err := availableTemplates(ctx, c)
	t := templates.Lookup(all, in.Template)
	_, choosesVia := in.Values["via"]
	applies := in.Action == "" || in.Action == templates.Set
	if err != nil || !t.Exists() || !applies || !in.Offer && (choosesVia || !discovery.MayBeOffered(t)) {
		return nil, err
	}
	site, err := readOfferSite(ctx, c)
	if err != nil {
		return nil, err
	}
	offered := map[string]map[string]string{}
	users := t.Named(in.Use).Users(site.Site)
	var nodes []futago.FacilityID
	for _, name := range in.Names {
		switch id := futago.FacilityID(name); {
		case site.isScope(id) && in.Offer:
			offered[name] = map[string]string{}
			nodes = append(nodes, site.Index.Nodes(id)...)
		case in.Offer || !slices.Contains(users, id):
			nodes = append(nodes, id)
		}
	}
	for i, a := range site.ask(ctx, nodes) {
		values, err := a.valuesFor(nodes[i], in)
		if err == nil {
			offered[string(nodes[i])] = values
		} else if in.Offer && slices.Contains(in.Names, string(nodes[i])) { // the plan warns of a scope's member
			return nil, err
		}
	}
	return offered, nil
}

func (a answer) valuesFor(node futago.FacilityID, in *templates.TemplateIntent) (map[string]string, error) {
	if a.err != nil {
		return nil, a.err
	}
	port, choosesPort := in.Values["port"] // which may be that of another server
	offer, service := a.Find(in.Template, in.Use, string(port))
	if offer == nil || !in.Offer && (choosesPort || !service.OnlyLocal()) {
		return nil, inputfact.NotOffered.Error(futago.CodeNotFound, node, templates.Label(in.Template, in.Use))
	}
	return offer.Values, nil
}
