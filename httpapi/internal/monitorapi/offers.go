package monitorapi

import (
	"context"
	"net/http"
	"slices"
	"sync"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/site/subject"
)

func offerRoutes(r routes) {
	tags := []string{"monitoring"}
	list := huma.Operation{
		OperationID: "list-offers", Path: discovery.OffersPath, Tags: tags, Summary: "List a host's services with the templates that suit them",
		Description: "The node's agent is asked now. To accept an offer, POST its template and values to " + templates.UsesPath + ".",
	}
	rest.Errors(&list, http.StatusNotFound, http.StatusConflict)
	rest.Handle(r, list, rest.Reads("monitors"), func(ctx context.Context, _ subject.Monitors, in *templateUsesInput) (discovery.NodeOffers, error) {
		site, err := readOfferSite(ctx, r.Caller(ctx))
		if err != nil {
			return discovery.NodeOffers{}, err
		}
		return site.offers(ctx, futago.FacilityID(in.Node))
	})
	dismiss := huma.Operation{
		OperationID: "dismiss-offer", Method: http.MethodPost, Path: discovery.DismissalsPath, Tags: tags, Summary: "Dismiss a node's offer, or undo that",
		Description: "It stays dismissed, also if the service is restarted or the node is rewritten.",
	}
	rest.Errors(&dismiss, http.StatusNotFound)
	rest.Handle(r, dismiss, rest.Writes("monitors"), func(ctx context.Context, monitors subject.Monitors, in *rest.Body[discovery.OfferDismissal]) (discovery.OfferDismissal, error) {
		return in.Body, monitors.DismissOffer(ctx, r.Actor(ctx), in.Body)
	})
}

// offerSite is what offers depend on, as far as the caller may read it.
type offerSite struct {
	templates.Site
	all      []templates.Available
	monitors subject.Monitors
}

func readOfferSite(ctx context.Context, c rest.Caller) (s offerSite, err error) {
	s.monitors = c.Monitors
	if s.Index, err = c.Site.Repository(ctx); err != nil {
		return s, err
	}
	if s.all, err = availableTemplates(ctx, c); err != nil {
		return s, err
	}
	if s.Monitors, err = subject.All(ctx, c.Objects, monitoring.Monitors); err != nil {
		return s, err
	}
	credentials, err := subject.All(ctx, c.Objects, monitoring.Credentials)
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

// offeredValues returns the values that an intent takes from its nodes' offers, by name. Unless it asks for them, those are only
// of a node that gets the template now, for a service that no other host can reach.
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
	users := t.Users(site.Site)
	values, failures := make([]map[string]string, len(in.Names)), make([]error, len(in.Names))
	var asking sync.WaitGroup
	for i, name := range in.Names {
		if node := futago.FacilityID(name); in.Offer || !slices.Contains(users, node) {
			asking.Go(func() { values[i], failures[i] = site.valuesOf(ctx, node, in) })
		}
	}
	asking.Wait()
	offered := map[string]map[string]string{}
	for i, name := range in.Names {
		if failures[i] != nil && in.Offer {
			return nil, failures[i]
		}
		if values[i] != nil {
			offered[name] = values[i]
		}
	}
	return offered, nil
}

func (s offerSite) valuesOf(ctx context.Context, node futago.FacilityID, in *templates.TemplateIntent) (map[string]string, error) {
	offers, err := s.offers(ctx, node)
	if err != nil {
		return nil, err
	}
	offer, service := offers.Find(in.Template)
	_, choosesPort := in.Values["port"] // which may be that of another server
	if offer == nil || !in.Offer && (choosesPort || !service.OnlyLocal()) {
		return nil, inputfact.NotOffered.Error(futago.CodeNotFound, node, in.Template)
	}
	return offer.Values, nil
}
