package discovery

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/replica/record"
)

// The REST paths of offers.
const (
	OffersPath     = "/api/v1/offers"
	DismissalsPath = "/api/v1/offer-dismissals"
)

// Dismissals has the offers that a node no longer gets, by node. See [OfferDismissal.Key].
const Dismissals record.Class[[]string] = "dismissed offers"

// OfferDismissal hides one offer of one node.
type OfferDismissal struct {
	Node     futago.FacilityID `json:"node"`
	Template string            `json:"template" maxLength:"64"`
	Use      string            `json:"use,omitempty" maxLength:"32" doc:"The offer's use, if it has one."`
	Undo     bool              `json:"undo,omitempty" doc:"Offer it again."`
}

// Key is how the dismissal is stored.
func (d OfferDismissal) Key() string {
	if d.Use == "" {
		return d.Template
	}
	return d.Template + "/" + d.Use
}

// OfferState says whether an offer is open.
type OfferState string

// The states.
const (
	Offered   OfferState = "offered"
	Monitored OfferState = "monitored"
	Dismissed OfferState = "dismissed"
)

// NodeOffers is what a node's agent has found, with the templates that suit it.
type NodeOffers struct {
	Services    []OfferedService `json:"services"`
	DeniesRelay bool             `json:"denies_relay,omitempty" doc:"The host's agent.toml forbids network checks, so they are not offered."`
	// Unanswered is only set for a scope.
	Unanswered []futago.FacilityID `json:"unanswered,omitempty" doc:"For a scope: the Linux nodes whose services could not be listed."`
}

// OfferedService is a service with its offers.
type OfferedService struct {
	monitoring.FoundService
	Node     futago.FacilityID `json:"node,omitempty" doc:"For a scope: the node that has the service."`
	Offers   []Offer           `json:"offers,omitempty"`
	Monitors []string          `json:"monitors,omitempty" doc:"The node's monitors that check one of its ports."`
}

// Offer is a template that suits a service.
type Offer struct {
	Template    string            `json:"template"`
	Use         string            `json:"use,omitempty" doc:"The name of the use that checks this service, unless that is the node's first."`
	Description string            `json:"description,omitempty"`
	State       OfferState        `json:"state" enum:"offered,monitored,dismissed"`
	Values      map[string]string `json:"values" doc:"The values with which the template checks this service, by parameter."`
	Account     string            `json:"account,omitempty" doc:"The driver of the account that its checks take. That for redis is optional."`
	Credential  string            `json:"credential,omitempty" doc:"The node's credential that has such an account."`
	User        string            `json:"user,omitempty" doc:"The user of that credential."`
}

// hostTraits are those of every host whose agent lists its services.
var hostTraits = []string{"agent", "linux"}

// protocolTraits has the traits that a scan would find, by program.
var protocolTraits = map[string][]string{
	"nginx": {"nginx", "http"}, "apache2": {"http"}, "httpd": {"http"}, "postgres": {"postgresql"}, "sshd": {"ssh"}, "smbd": {"smb"},
}

func programTraits(s *monitoring.FoundService) []string {
	if s.Runtime {
		return append(slices.Clone(hostTraits), templates.ContainersTrait)
	}
	return append(slices.Clone(hostTraits), templates.ProgramTrait+s.Program)
}

func serviceTraits(s *monitoring.FoundService) []string {
	traits := programTraits(s)
	for _, port := range s.Ports {
		traits = append(traits, fmt.Sprint("port-", port))
	}
	if len(s.Ports) > 0 {
		traits = append(traits, protocolTraits[s.Program]...)
	}
	return traits
}

// suits leaves out the templates that suit any host.
func suits(t *templates.Available, traits []string) bool {
	return t.Suits(traits) && !t.Suits(hostTraits)
}

// MayBeOffered reports whether a template names a program or a port, by which an agent could find its service.
func MayBeOffered(t *templates.Available) bool {
	return slices.ContainsFunc(t.Discover, func(entry string) bool {
		return strings.Contains(entry, templates.ProgramTrait) || strings.HasPrefix(entry, "port-") || entry == templates.ContainersTrait
	})
}

// OffersOf returns the offers of a node. A template is offered for each service that it suits and can tell apart.
func OffersOf(all []templates.Available, s templates.Site, n *futago.Node, found monitoring.Found) NodeOffers {
	o := offerer{Site: s, all: all, node: n, found: found, checks: checksOf(s, n.ID)}
	offers := make([][]Offer, len(found.Services))
	for _, shipped := range []bool{false, true} { // the site's own come first
		for i := range all {
			if all[i].Shipped == shipped {
				o.addOffers(&all[i], offers)
			}
		}
	}
	out := NodeOffers{Services: []OfferedService{}, DeniesRelay: found.DeniesRelay}
	for i, service := range found.Services {
		offered := OfferedService{FoundService: service, Offers: offers[i], Monitors: o.monitorsOf(&service)}
		if len(offered.Offers)+len(service.Ports) > 0 || service.Runtime {
			out.Services = append(out.Services, offered)
		}
	}
	return out
}

// checksOf returns the monitors of a node with its own values, except those from which an override exempts it.
func checksOf(s templates.Site, node futago.FacilityID) (checks []monitoring.Monitor) {
	places := append(slices.Clone(s.Index.ScopesOf(node)), node, futago.ScopeAll)
	exempts := func(o monitoring.Override) bool { return o.On == node && o.Key == "" && o.Disabled }
	for i := range s.Monitors {
		if m := &s.Monitors[i]; slices.Contains(places, m.On) && !slices.ContainsFunc(m.Overrides, exempts) {
			own, _ := m.UsedBy(node) // the monitor is valid
			checks = append(checks, own)
		}
	}
	return checks
}

// Open returns the services that have an open offer, with only those offers.
func (o NodeOffers) Open(node futago.FacilityID) (list []OfferedService) {
	for _, s := range o.Services {
		s.Node, s.Offers = node, slices.DeleteFunc(slices.Clone(s.Offers), func(offer Offer) bool { return offer.State != Offered })
		if len(s.Offers) > 0 {
			list = append(list, s)
		}
	}
	return list
}

// Find returns the offer for a use of a template and its service, or nil. That is the service with the port
// if one is given, or else the one with the use's name. Any other name stands for the only service that is not monitored.
func (o NodeOffers) Find(template, use, port string) (*Offer, *OfferedService) {
	type match struct {
		offer   *Offer
		service *OfferedService
	}
	var atPort, named, open []match
	for i := range o.Services {
		s := &o.Services[i]
		k := slices.IndexFunc(s.Offers, func(offer Offer) bool { return offer.Template == template })
		if k < 0 {
			continue
		}
		m := match{&s.Offers[k], s}
		if hasPort(&s.FoundService, port) {
			atPort = append(atPort, m)
		}
		if m.offer.Use == use {
			named = append(named, m)
		}
		if m.offer.State != Monitored {
			open = append(open, m)
		}
	}
	if found := slices.Concat(atPort, named); len(found) > 0 {
		return found[0].offer, found[0].service
	}
	if len(open) != 1 {
		return nil, nil
	}
	return open[0].offer, open[0].service
}

func hasPort(s *monitoring.FoundService, port string) bool {
	return slices.ContainsFunc(s.Ports, func(p uint16) bool { return strconv.Itoa(int(p)) == port })
}

type offerer struct {
	templates.Site
	all   []templates.Available
	node  *futago.Node
	found monitoring.Found
	// checks are the node's monitors, with its own values.
	checks []monitoring.Monitor
}

// suited returns the places of the services that a template suits, with the one on its usual port first.
// A shipped template that knows the program replaces those for only its protocol.
func (o *offerer) suited(t *templates.Available) (places []int) {
	if o.found.DeniesRelay && slices.ContainsFunc(t.Monitors, func(m templates.Member) bool { return m.Relayable() }) {
		return nil
	}
	for i := range o.found.Services {
		s := &o.found.Services[i]
		if !suits(t, serviceTraits(s)) && !suits(t, programTraits(s)) {
			continue // most do not, and finding out whether the program is known is slow
		}
		known := slices.ContainsFunc(o.all, func(other templates.Available) bool { return suits(&other, programTraits(s)) })
		traits := serviceTraits(s)
		if known && t.Shipped {
			traits = programTraits(s)
		}
		if suits(t, traits) {
			places = append(places, i)
		}
	}
	usual := slices.IndexFunc(places, func(i int) bool {
		return slices.ContainsFunc(t.Monitors, func(m templates.Member) bool { return targetOf(&m.Monitor).is(&o.found.Services[i]) })
	})
	if usual > 0 {
		places = slices.Concat(places[usual:usual+1], places[:usual], places[usual+1:])
	}
	return places
}

// addOffers adds the offers of one template to those of the services.
func (o *offerer) addOffers(t *templates.Available, offers [][]Offer) {
	uses := o.usesOf(t)
	taken := map[string]bool{}
	for name := range uses {
		taken[name] = true
	}
	var earlier []map[string]string
	for k, i := range o.suited(t) {
		s := &o.found.Services[i]
		offer := Offer{Template: t.Name, Description: t.Description, State: Offered, Values: offeredValues(t, s), Account: t.Account}
		where := maps.Clone(offer.Values)
		delete(where, "unit")
		if slices.ContainsFunc(earlier, func(other map[string]string) bool { return maps.Equal(other, where) }) {
			continue // its checks would be those of an earlier service
		}
		earlier = append(earlier, where)
		use, isWatched := watchingUse(uses, s, k == 0)
		offer.Use = use
		if !isWatched {
			offer.Use = freeUse(s, taken)
			taken[offer.Use] = true
		}
		switch {
		case isWatched || watches(o.repeating(t), s, k == 0):
			offer.State = Monitored
		case slices.Contains(o.found.Dismissed, OfferDismissal{Template: t.Name, Use: offer.Use}.Key()):
			offer.State = Dismissed
		}
		names := o.Credentials.OfUse(offer.Use, monitoring.CredentialsOf(o.Index, o.node))
		if account := o.Credentials.AccountOf(t.Account, names); account != nil {
			offer.Credential, offer.User = account.Name, account.Login(t.Account).User
		}
		offers[i] = append(offers[i], offer)
	}
}

// usesOf returns the node's checks from a template, by the name of their use.
func (o *offerer) usesOf(t *templates.Available) map[string][]*monitoring.Monitor {
	uses := map[string][]*monitoring.Monitor{}
	for i := range o.checks {
		if m := &o.checks[i]; m.From.Owner() == t.Name {
			uses[m.From.Use] = append(uses[m.From.Use], m)
		}
	}
	return uses
}

// repeating returns the site's own checks that do what one of a template's does.
func (o *offerer) repeating(t *templates.Available) (checks []*monitoring.Monitor) {
	subjects := subjectsOf(&t.Template)
	for i := range o.checks {
		if m := &o.checks[i]; m.From.Owner() == "" && slices.Contains(subjects, subjectOf(&m.Check)) {
			checks = append(checks, m)
		}
	}
	return checks
}

// watchingUse returns the name of the use that checks a service.
func watchingUse(uses map[string][]*monitoring.Monitor, s *monitoring.FoundService, isUsual bool) (name string, found bool) {
	for _, name := range slices.Sorted(maps.Keys(uses)) {
		if watches(uses[name], s, isUsual) {
			return name, true
		}
	}
	return "", false
}

// freeUse returns the name for a new use: none for the first, and otherwise the service's port or a number.
func freeUse(s *monitoring.FoundService, taken map[string]bool) string {
	if !taken[""] {
		return ""
	}
	if len(s.Ports) > 0 && !taken[strconv.Itoa(int(s.Ports[0]))] {
		return strconv.Itoa(int(s.Ports[0]))
	}
	n := 2
	for taken[strconv.Itoa(n)] {
		n++
	}
	return strconv.Itoa(n)
}

// offeredValues returns the values with which a template checks a service, by parameter.
func offeredValues(t *templates.Available, s *monitoring.FoundService) map[string]string {
	values := map[string]string{}
	for _, p := range t.AllParameters() {
		standard := t.Default(p)
		if value := offeredValue(t.Path(p), standard, s); value != "" && value != standard {
			values[p.Name] = value
		}
	}
	return values
}

// offeredValue returns what a field must be to check a service, or "" if its standard value serves.
func offeredValue(path, standard string, s *monitoring.FoundService) string {
	const web, secureWeb, ownPage = 80, 443, "http://{{node.address}}/"
	onlySecure := slices.Contains(s.Ports, secureWeb) && !slices.Contains(s.Ports, web)
	check, field, _ := strings.Cut(path, ".")
	switch {
	case path == "via":
		return string(relayid.Agent)
	case path == "unit", path == "systemd.unit":
		return s.Unit
	case field == "socket" && len(s.Sockets) > 0:
		return s.Sockets[0]
	case len(s.Ports) == 0:
		return ""
	case field == "port" && !hasPort(s, standard):
		return strconv.Itoa(int(s.Ports[0]))
	case check != "http" || slices.Contains(s.Ports, web):
		return ""
	case field == "insecure" && onlySecure: // no certificate is for localhost
		return "true"
	case field == "url" && standard == ownPage && onlySecure:
		return "https://{{node.address}}/"
	case field == "url" && standard == ownPage:
		return fmt.Sprintf("http://{{node.address}}:%d/", s.Ports[0])
	}
	return ""
}

func (o *offerer) monitorsOf(s *monitoring.FoundService) (names []string) {
	for i := range o.checks {
		server := cmp.Or(o.checks[i].Endpoint(), &monitoring.Endpoint{})
		if server.Host == "" && slices.Contains(s.Ports, server.Port) {
			names = append(names, o.checks[i].Name)
		}
	}
	return names
}
