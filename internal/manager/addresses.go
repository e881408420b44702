package manager

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
)

// peerAddresses is where a member announces that its own addresses have changed.
const peerAddresses = "/peer/v1/addresses"

// announce sends this member's addresses to one that cannot ask, because it has old ones.
func (m *Manager) announce(ctx context.Context, to futago.MemberID, known member.Addresses) error {
	own := m.dir.Node().Members[m.node.Member]
	if own.Revision <= known.Revision {
		return nil
	}
	body, err := json.Marshal(own)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://member"+peerAddresses, bytes.NewReader(body))
	if err != nil {
		return err
	}
	c := m.link.Client(to)
	defer c.CloseIdleConnections()
	res, err := c.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("member %s answered %s and may need an upgrade", to, res.Status)
	}
	return nil
}

func (m *Manager) serveAddresses(w http.ResponseWriter, r *http.Request) {
	var a member.Addresses
	id, err := m.dir.Keys().VerifyMember(m.node.ClusterID, r.TLS.PeerCertificates)
	if err == nil {
		err = json.NewDecoder(http.MaxBytesReader(w, r.Body, 4<<10)).Decode(&a)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	m.learn(map[futago.MemberID]member.Addresses{id: a})
}

// dialledHosts are the names and addresses of the members and the register.
func dialledHosts(m *Manager) []string {
	hosts := m.cfg.Controller.PeerHosts()
	for id, a := range m.dir.Node().Members {
		for _, address := range []string{a.Cluster, a.API} {
			host, _, _ := net.SplitHostPort(address) // "" before it has joined
			// Behind NAT, the other names may be only for clients.
			needed := address == a.Cluster && id != m.node.Member
			if needed || m.book.Address(host).IsValid() {
				hosts = append(hosts, host)
			}
		}
	}
	_, address := m.registerPlace()
	register, err := url.Parse(address)
	if err == nil {
		hosts = append(hosts, register.Hostname())
	}
	return hosts
}

// addressCheckInterval is the time between checks of an address that works.
const addressCheckInterval = time.Minute

// addressChecker connects to published addresses. A member checks its own, and
// those that another member cannot reach itself, as happens behind NAT.
type addressChecker struct {
	m    *Manager
	last map[string]addressCheck
}

type addressCheck struct {
	at       time.Time
	failures int
}

func (c *addressChecker) check(ctx context.Context, answers map[futago.MemberID]answer) {
	next, reached := map[string]addressCheck{}, map[string]bool{}
	for id, a := range answers {
		published := a.local.Members[id]
		if id == futago.MemberW { // join records an API address that w never serves
			published.API = ""
		}
		for _, addr := range []string{published.Cluster, published.API} {
			if ok, checked := a.local.Reached[addr]; addr == "" || id != c.m.node.Member && (ok || !checked) {
				continue
			}
			r := c.last[addr]
			if r.failures > 0 || time.Since(r.at) > addressCheckInterval {
				r.at, r.failures = time.Now(), r.failures+1
				if c.connects(ctx, id, addr, addr == published.API) {
					r.failures = 0
				}
			}
			next[addr] = r
			if r.failures != 1 { // one failure may be load
				reached[addr] = r.failures == 0
			}
		}
	}
	if w, asked := answers[futago.MemberW]; asked && w.err != nil {
		next[reachedThird] = addressCheck{failures: c.last[reachedThird].failures + 1}
		reached[reachedThird] = next[reachedThird].failures == 1
	}
	c.last = next
	c.m.mu.Lock()
	defer c.m.mu.Unlock()
	c.m.reached = reached
}

func (c *addressChecker) connects(ctx context.Context, id futago.MemberID, addr string, api bool) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*askTimeout)
	defer cancel()
	dial := func() (net.Conn, error) { return c.m.link.DialAt(ctx, id, addr, link.Requests) }
	if api {
		dial = func() (net.Conn, error) { return c.m.book.Via(net.Dialer{})(ctx, "tcp", addr) }
	}
	conn, err := dial()
	if err != nil {
		return false
	}
	defer conn.Close()
	if api {
		// The handshake only keeps the server's log quiet: a proxy may present its own certificate.
		_ = tls.Client(conn, enrol.PinnedTLS(c.m.dir.Keys().Pin())).HandshakeContext(ctx)
	}
	return true
}

// placementFindings reports members that were reverted or renumbered.
func placementFindings(answers map[futago.MemberID]answer) (found []*futago.Fact) {
	all := slices.Collect(maps.Values(answers))
	for _, id := range slices.Sorted(maps.Keys(answers)) {
		l := answers[id].local
		cutOff := fact.Is(selfcheck.Fault(id, l.Host.Checks), clusterfact.NetworkFaulty) // it lags, and its record is stale
		if l.Outdated != "" && !cutOff && !slices.ContainsFunc(all, func(a answer) bool { return a.Acting }) {
			found = append(found, clusterfact.OldCopy.New(id, fact.Sentence(l.Outdated)))
		}
		for _, addr := range []string{l.Members[id].Cluster, l.Members[id].API} {
			if _, checked := l.Reached[addr]; checked && !slices.ContainsFunc(all, func(a answer) bool { return a.local.Reached[addr] }) {
				found = append(found, clusterfact.Unreachable.New(id, addr))
			}
		}
	}
	return found
}
