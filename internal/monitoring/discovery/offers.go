package discovery

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/relayid"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/record"
)

// The REST paths of offers.
const (
	OffersPath     = "/api/v1/offers"
	DismissalsPath = "/api/v1/offer-dismissals"
)

// Dismissals has the templates that a node is no longer offered, by node.
const Dismissals record.Class[[]string] = "dismissed offers"

// OfferDismissal hides one offer of one node.
type OfferDismissal struct {
	Node     futago.FacilityID `json:"node"`
	Template string            `json:"template" maxLength:"64"`
	Undo     bool              `json:"undo,omitempty" doc:"Offer it again."`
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
}

// OfferedService is a service with its offers.
type OfferedService struct {
	monitoring.FoundService
	Offers   []Offer  `json:"offers,omitempty"`
	Monitors []string `json:"monitors,omitempty" doc:"The node's monitors that check one of its ports."`
}

// Offer is a template that suits a service.
type Offer struct {
	Template    string            `json:"template"`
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

// OffersOf returns the offers of a node. A template is offered once, for the first service that it suits.
func OffersOf(all []templates.Available, s templates.Site, n *futago.Node, found monitoring.Found) NodeOffers {
	o := offerer{Site: s, node: n, found: found, taken: map[string]bool{}}
	for i := range s.Monitors {
		if m := &s.Monitors[i]; slices.Contains(s.Index.Nodes(m.On), n.ID) {
			own, _ := m.UsedBy(n.ID) // the monitor is valid
			o.checks = append(o.checks, own)
		}
	}
	out := NodeOffers{Services: []OfferedService{}, DeniesRelay: found.DeniesRelay}
	for _, service := range found.Services {
		offered := OfferedService{FoundService: service, Offers: o.offers(all, &service), Monitors: o.monitorsOf(&service)}
		if len(offered.Offers)+len(service.Ports) > 0 || service.Runtime {
			out.Services = append(out.Services, offered)
		}
	}
	return out
}

// Find returns the offer of a template and its service, or nil.
func (o NodeOffers) Find(template string) (*Offer, *OfferedService) {
	for i := range o.Services {
		s := &o.Services[i]
		if k := slices.IndexFunc(s.Offers, func(offer Offer) bool { return offer.Template == template }); k >= 0 {
			return &s.Offers[k], s
		}
	}
	return nil, nil
}

type offerer struct {
	templates.Site
	node  *futago.Node
	found monitoring.Found
	// checks are the node's monitors, with its own values.
	checks []monitoring.Monitor
	// taken has the templates that an earlier service is offered.
	taken map[string]bool
}

// offers has the site's own templates first. A shipped one that knows the program replaces those for only its protocol.
func (o *offerer) offers(all []templates.Available, s *monitoring.FoundService) []Offer {
	known := slices.ContainsFunc(all, func(t templates.Available) bool { return suits(&t, programTraits(s)) })
	var own, shipped []Offer
	for i := range all {
		t := &all[i]
		traits := serviceTraits(s)
		if known && t.Shipped {
			traits = programTraits(s)
		}
		forbidden := o.found.DeniesRelay && slices.ContainsFunc(t.Monitors, func(m templates.Member) bool { return m.Relayable() })
		if o.taken[t.Name] || forbidden || !suits(t, traits) {
			continue
		}
		o.taken[t.Name] = true
		if t.Shipped {
			shipped = append(shipped, o.offer(t, s))
		} else {
			own = append(own, o.offer(t, s))
		}
	}
	return append(own, shipped...)
}

func (o *offerer) offer(t *templates.Available, s *monitoring.FoundService) Offer {
	offer := Offer{Template: t.Name, Description: t.Description, State: Offered, Values: map[string]string{}, Account: t.Account}
	for _, p := range t.AllParameters() {
		standard := t.Default(p)
		if value := offeredValue(t.Path(p), standard, s); value != "" && value != standard {
			offer.Values[p.Name] = value
		}
	}
	if k := o.Credentials.AccountOf(t.Account, monitoring.CredentialsOf(o.Index, o.node)); k != nil {
		offer.Credential, offer.User = k.Name, k.Login(t.Account).User
	}
	repeats := func(m monitoring.Monitor) bool {
		return m.From.Owner() == "" && slices.Contains(subjectsOf(&t.Template), subjectOf(&m.Check))
	}
	switch {
	case slices.Contains(t.Users(o.Site), o.node.ID), slices.ContainsFunc(o.checks, repeats):
		offer.State = Monitored
	case slices.Contains(o.found.Dismissed, t.Name):
		offer.State = Dismissed
	}
	return offer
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
	case field == "port" && !slices.ContainsFunc(s.Ports, func(port uint16) bool { return strconv.Itoa(int(port)) == standard }):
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
