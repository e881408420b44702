package checkbench

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/host/nodehost"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

const idlePairs = 100

const pairGroup = `
name: g%d
pair: p%[1]d
resources:
- {name: nginx, unit: {unit: nginx.service}, may_overlap: true}
- {name: ip, after: [nginx], address: {address: 192.0.2.%[2]d/24}}
monitors:
- {name: page, http: {url: "http://192.0.2.%[2]d/"}}
---`

// simulatedNodes report as futago-groups does, but run nothing. They take no promises, so only a
// leader keeps their groups running.
type simulatedNodes struct {
	starts, stops, reports atomic.Int64
}

// enrolNode returns the connection of a node whose agent has polled once.
func enrolNode(b *testing.B, p *monitoringtest.Peer, id futago.FacilityID) *nodehost.Node {
	cfg := nodehost.Default()
	cfg.Node, cfg.DataDir = id, b.TempDir()
	cfg.AgentConfig = filepath.Join(cfg.DataDir, "agent.toml")
	must(b, os.WriteFile(cfg.AgentConfig, fmt.Appendf(nil, "data_dir = %q", cfg.DataDir), 0o600))
	token := strings.TrimSpace(p.Run("./futago token agent --dir a --facility " + string(id) + " 2>/dev/null"))
	_, err := identity.Enrol(b.Context(), identity.Enrolment{Dir: cfg.DataDir, Token: token, Name: string(id), HostNames: []string{string(id)}})
	must(b, err)
	up, err := agent.Uplink(config.Agent{DataDir: cfg.DataDir})
	must(b, err)
	defer up.Close()
	poll := futago.AgentPoll{
		Instance: string(id), Platform: futago.PlatformLinux, Now: time.Now(), HostNames: []string{string(id)},
		Facilities: []futago.FacilityID{id}, Interval: futago.Duration(time.Hour),
	}
	must(b, up.Send(b.Context(), polls.Path, poll, nil))
	node, err := nodehost.Open(cfg, slog.New(slog.DiscardHandler))
	must(b, err)
	return node
}

func (s *simulatedNodes) run(ctx context.Context, node *nodehost.Node, id futago.MemberID) {
	r := futago.GroupReport{Host: id, Instance: string(id), Director: []byte(`{"seen":""}`)}
	var lease grant.Lease
	for ctx.Err() == nil {
		orders, sent, err := node.Report(ctx, r)
		if lease.Run && controllerlink.Now() > lease.End() {
			s.stops.Add(1)
			lease = grant.Lease{}
		}
		r.Seen = orders.Revision
		if err != nil || len(orders.Groups) == 0 {
			continue
		}
		s.reports.Add(1)
		o := &orders.Groups[0]
		switch {
		case o.Run && o.Grant != lease.Grant:
			s.starts.Add(1)
		case !o.Run && lease.Run:
			s.stops.Add(1)
		}
		lease.Ordered(o, orders.Lease.D(), sent, controllerlink.Now())
		r.Groups = []futago.GroupOnHost{simulatedState(o)}
	}
}

// simulatedState has a new result of the group's monitor at the default interval.
func simulatedState(o *futago.GroupOrder) futago.GroupOnHost {
	on := futago.GroupOnHost{Group: o.Group.Name, Grant: o.Grant, Phase: futago.GroupStopped}
	if o.Run {
		on.Phase, on.Linked, on.Overlaps = futago.GroupRunning, true, true
		on.Resources = []futago.ResourceOnHost{{Name: "nginx", Phase: on.Phase}, {Name: "ip", Phase: on.Phase}}
		on.Monitors = []futago.CheckStatus{{Name: "page", State: futago.CheckOK, At: time.Now().Truncate(futago.DefaultMonitorInterval.D())}}
	}
	return on
}

func statusAtA(b *testing.B, p *monitoringtest.Peer) (st futago.ClusterStatus) {
	_, body := request(b.Context(), socketOf(p, "a"), http.MethodGet, "/api/v1/status", "")
	must(b, json.Unmarshal([]byte(body), &st))
	return st
}

// idleLeader returns the leader's share of a core and the entries that it applies, over half a minute.
func idleLeader(b *testing.B, p *monitoringtest.Peer, pid int) (percent float64, entries uint64) {
	applied := func() uint64 {
		st := statusAtA(b, p)
		if st.Leader != futago.MemberA {
			b.Fatalf("manager %q leads", st.Leader)
		}
		return st.Members[0].Applied
	}
	const length = 30 * time.Second
	time.Sleep(length / 3)
	first, before := applied(), cpuTime(pid)
	time.Sleep(length)
	return 100 * (cpuTime(pid) - before).Seconds() / length.Seconds(), applied() - first
}

// BenchmarkIdlePairs measures the leader without and with the pairs, and then changes the leader twice.
func BenchmarkIdlePairs(b *testing.B) {
	p, trees := startCluster(b, 2*idlePairs, &load{ownAddresses: true})
	var pairs, groups strings.Builder
	for i := range idlePairs {
		fmt.Fprintf(&pairs, "{name: p%d, nodes: [n%d, n%d]}\n---\n", i, 2*i, 2*i+1)
		fmt.Fprintf(&groups, pairGroup, i, i+1)
	}
	write(b, p, "pairs.yaml", pairs.String())
	write(b, p, "groups.yaml", groups.String())
	nodes := map[futago.MemberID]*nodehost.Node{}
	for i := range 2 * idlePairs {
		id := fmt.Sprint("n", i)
		nodes[futago.MemberID(id)] = enrolNode(b, p, futago.FacilityID(id))
	}
	without, entriesWithout := idleLeader(b, p, trees["leader"])

	var s simulatedNodes
	p.Run("./futago pair set pairs.yaml --dir a")
	for id, node := range nodes {
		go s.run(b.Context(), node, id)
	}
	p.Run("./futago groups set groups.yaml --dir a")
	monitoringtest.Await(b, fmt.Sprint("^", idlePairs, "$"), func() string { return fmt.Sprint(s.starts.Load()) })
	began, reports := time.Now(), s.reports.Load()
	with, entriesWith := idleLeader(b, p, trees["leader"])
	b.Logf("the leader's host, without and with %d pairs: %.1f and %.1f %% of a core, %d and %d log entries, at %.0f reports a second",
		idlePairs, without, with, entriesWithout, entriesWith, float64(s.reports.Load()-reports)/time.Since(began).Seconds())

	for _, change := range []string{"switch", "drill process"} {
		term := statusAtA(b, p).Term
		out := p.Run("./futago " + change + " --dir a || true")
		time.Sleep(10 * time.Second)
		if statusAtA(b, p).Term == term {
			b.Errorf("%s caused no election: %s", change, out)
		}
	}
	b.Log(p.Run("./futago why --dir a"))
	if s.stops.Load() > 0 || s.starts.Load() != idlePairs {
		b.Errorf("%d groups were stopped, and %d started", s.stops.Load(), s.starts.Load())
	}
}
