package host

import (
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/host/redirect"
	"github.com/futago/futago/internal/failover/lb"
)

// redirectsName says whether the kernel may have this host's redirects.
const redirectsName = "redirects.json"

// ownServer keeps this host set up as a real server of its own groups.
type ownServer struct {
	host      *Host
	installed bool
	tried     []redirect.Rule
	due       time.Time
}

func newOwnServer(h *Host) *ownServer {
	s := &ownServer{host: h}
	if err := load(filepath.Join(h.o.Dir, redirectsName), &s.installed); err != nil {
		s.installed = true
	}
	return s
}

// update applies the current orders, and now and then restores rules that a firewall has flushed.
func (s *ownServer) update() {
	rules, err := s.wanted()
	if err == nil && slices.Equal(rules, s.tried) && time.Now().Before(s.due) {
		return
	}
	s.tried = rules
	s.due = time.Now().Add(syncInterval)
	if err == nil {
		err = s.install(rules)
	}
	problem := ""
	if err != nil {
		problem = lb.Clip(err.Error())
	}
	s.host.director.setupProblem.Store(problem)
}

func (s *ownServer) install(rules []redirect.Rule) error {
	needed := len(rules) > 0
	if !needed && !s.installed {
		return nil
	}
	if err := redirect.Set(rules); err != nil || needed == s.installed {
		return err
	}
	s.installed = needed
	return s.host.journal.write(redirectsName, func() any { return needed })
}

func (s *ownServer) wanted() (rules []redirect.Rule, _ error) {
	h := s.host
	h.mu.Lock()
	orders := h.tenure.Orders().Groups
	h.mu.Unlock()
	addresses := sync.OnceValues(ownAddresses)
	for _, o := range orders {
		for _, r := range o.Group.Resources {
			if r.VirtualService == nil || !r.VirtualService.Setup {
				continue
			}
			own, err := addresses()
			if err != nil {
				return nil, err
			}
			service := r.VirtualService.Defaults()
			members := h.director.pools.Load().Services[lb.Name(o.Group.Name, r.Name)].Members
			rules = append(rules, redirect.For(&service, members, own)...)
		}
	}
	return rules, nil
}

func ownAddresses() (own []netip.Addr, _ error) {
	all, err := net.InterfaceAddrs()
	for _, a := range all {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			own = append(own, p.Addr())
		}
	}
	return own, err
}
