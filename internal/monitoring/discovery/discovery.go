// Package discovery declares what to scan, and turns the hosts that a scan found into proposed
// nodes, templates and dependencies. It sends no probe itself.
package discovery

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// Limits and defaults of one scan. Rates are in addresses a second.
const (
	MaxAddresses = 1 << 16
	DefaultRate  = 50

	maxRate        = 200
	maxRanges      = 256
	maxPorts       = 32
	maxCredentials = 8
)

// ScanSettings says what to scan, and how.
type ScanSettings struct {
	Ranges      []string          `json:"ranges" doc:"Each a network, an address or FIRST-LAST. With @RELAY, that relay probes it."`
	Exclude     []string          `json:"exclude,omitempty" doc:"Ranges that get no probe."`
	Via         futago.FacilityID `json:"via,omitempty" doc:"The relay of ranges that name none. Default: the leader."`
	Credentials []string          `json:"credentials,omitempty" doc:"SNMP credentials to try, in order. Default: the community public."`
	SNMPPort    uint16            `json:"snmp_port,omitempty" doc:"Default: that of each credential, or 161."`
	Ports       []uint16          `json:"ports,omitempty" doc:"TCP ports. Default: 22, 80, 443, 445, 3306, 3389, 5432, 5985."`
	NoTCP       bool              `json:"no_tcp,omitempty" doc:"Probe no TCP port."`
	NoDNS       bool              `json:"no_dns,omitempty" doc:"Do not look up the names of hosts."`
	Rate        int               `json:"rate,omitempty" doc:"Addresses a second, up to 200. Default 50."`
	Scope       futago.FacilityID `json:"scope,omitempty" doc:"A scope for new nodes. Accepting creates it if necessary."`
	Roots       []string          `json:"roots,omitempty" doc:"The devices nearest to the managers or relays, by node ID or address."`
}

// TCPPorts returns the ports to probe.
func (s *ScanSettings) TCPPorts() []uint16 {
	if len(s.Ports) > 0 || s.NoTCP {
		return slices.Compact(slices.Sorted(slices.Values(s.Ports)))
	}
	return []uint16{22, 80, 443, 445, 3306, 3389, 5432, 5985}
}

// Validate refuses settings that are invalid in themselves.
func (s *ScanSettings) Validate() error {
	switch {
	case s.Rate < 0 || s.Rate > maxRate:
		return invalidf("rate: must be between 1 and %d addresses a second", maxRate)
	case len(s.Ports) > maxPorts || slices.Contains(s.Ports, 0) || s.NoTCP && len(s.Ports) > 0:
		return invalidf("ports: list up to %d ports from 1 to 65535, and none with no_tcp", maxPorts)
	case len(s.Credentials) > maxCredentials:
		return invalidf("credentials: has more than %d entries", maxCredentials)
	case s.Scope != "" && (!s.Scope.Valid() || node.BuiltIn(s.Scope)):
		return invalidf("scope: %.64q is not a valid ID for a scope of your own", s.Scope)
	case len(s.Roots) > maxRanges || slices.ContainsFunc(s.Roots, func(r string) bool { return r == "" || len(r) > 64 }):
		return invalidf("roots: list up to %d node IDs or addresses", maxRanges)
	}
	_, err := s.Targets()
	return err
}

// SNMPCredentials returns the named credentials, with sealed secrets.
func (s *ScanSettings) SNMPCredentials(ctx context.Context, r record.Reader) (list []monitoring.Credential, _ error) {
	for _, name := range s.Credentials {
		c, found, err := monitoring.Credentials.Records().Get(ctx, r, name)
		switch {
		case err != nil:
			return nil, err
		case !found:
			return nil, invalidf("credentials: credential %.64q does not exist", name).WithAction("see futago credential set --help")
		case c.SNMP == nil:
			return nil, invalidf("credentials: credential %s is not for SNMP", name).WithAction("a scan tries no passwords; give it to the nodes or their scope")
		}
		list = append(list, c)
	}
	return list, nil
}

// Check refuses settings that are invalid, or name what does not exist.
func (s *ScanSettings) Check(ctx context.Context, r record.Reader, x *node.Index) error {
	if err := s.Validate(); err != nil {
		return err
	}
	for _, ref := range s.relays() {
		if ref.Name != "" && len(x.Nodes(futago.FacilityID(ref.Name))) == 0 {
			return invalidf("%s: relay %.64q is neither a node nor a scope with nodes", ref.Field, ref.Name).WithAction("see futago agents; futago monitor add linux-host AGENT creates an agent's node")
		}
	}
	if _, isNode := x.Node(s.Scope); isNode {
		return invalidf("scope: %s is a node", s.Scope)
	}
	_, err := s.SNMPCredentials(ctx, r)
	return err
}

func (s *ScanSettings) relays() []resource.Ref {
	refs := []resource.Ref{monitoring.ViaRef(s.Via)}
	for _, text := range s.Ranges {
		_, via, _ := strings.Cut(text, "@")
		ref := monitoring.ViaRef(futago.FacilityID(via))
		ref.Field = "ranges"
		refs = append(refs, ref)
	}
	return refs
}

// Discovery repeats a scan.
type Discovery struct {
	Name        string          `json:"name"`
	Description string          `json:"description,omitempty"`
	Every       futago.Duration `json:"every" doc:"At least 1m."`
	Calendar    string          `json:"calendar,omitempty" doc:"Scans start only while this calendar operates."`
	Disabled    bool            `json:"disabled,omitempty"`
	ScanSettings
}

// Discoveries declares the kind. It sends credentials to any address, so no custom role has it.
var Discoveries = resource.Declare(resource.Declaration[Discovery]{
	Name: "discovery", Plural: "discoveries", Class: "discovery", Write: futago.RoleOperator, Limit: 50,
	Doc:     "A discovery scans ranges at an interval, and reports new hosts. It changes no configuration.",
	Example: "name: campus\nevery: 24h\nranges: [192.0.2.0/24]",
	Validate: func(d *Discovery) error {
		if d.Every.D() < time.Minute {
			return invalidf("every: must be at least 1m")
		}
		return d.Validate()
	},
	References: func(d *Discovery) []resource.Ref {
		return slices.Concat(d.relays(), monitoring.CredentialRefs(d.Credentials), []resource.Ref{
			{Field: "calendar", Class: resource.ClassCalendar, Name: d.Calendar, Detach: resource.Disable(&d.Disabled)},
			{Field: "scope", Class: resource.ClassFacility, Name: string(d.Scope), Create: "futago scope set", Detach: func() resource.Effect {
				d.Scope = ""
				return resource.Dropped
			}},
		})
	},
	Columns: []string{"ranges", "every", "description"},
	Row: func(d *Discovery) []string {
		every := fmt.Sprint(d.Every.D())
		if d.Disabled {
			every = "disabled"
		}
		return []string{strings.Join(d.Ranges, " "), every, d.Description}
	},
})

func invalidf(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}
