package alerting_test

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs"
	"github.com/futago/futago/internal/alert/eventrule/packs/packstest"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/checks"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/probes/network"
)

func store[T any](s *replicatest.Solo, kind *resource.Declaration[T], object T) {
	text, err := json.Marshal(object)
	s.Must(err)
	s.Set(kind, "%s", text)
}

// monitorEpisodes exceeds each threshold of each shipped monitor, and has each check fail.
func monitorEpisodes(s *replicatest.Solo) (list []episode) {
	for _, template := range templates.All(nil) {
		for _, member := range template.Monitors {
			m := member.Monitor
			m.On = "db1"
			store(s, monitoring.Monitors, m)
			before := len(list)
			for _, metric := range slices.Sorted(maps.Keys(m.Thresholds)) {
				list = append(list, monitorEpisode(s, &m, metric, sampleItem(&m, metric)))
			}
			for _, failed := range sampleFailures(s, &m) {
				list = append(list, monitorEpisode(s, &m, "failure", failed))
			}
			if m.SystemdUnits != nil {
				list = append(list, monitorEpisode(s, &m, monitoring.AlreadyFailedKey, sampleFailures(s, &m)[0]))
			}
			onlyRecords := m.DiskIO != nil || m.System != nil // the incidents of system are built-in alerts
			if len(list) == before && !onlyRecords {
				s.Errorf("%s has no threshold, and no failure in sampleFailures", m.Name)
			}
		}
	}
	return list
}

func monitorEpisode(s *replicatest.Solo, m *monitoring.Monitor, what string, bad monitoring.Item) episode {
	var state monitoring.State
	policy, healthy := monitoring.NewPolicy(m), sampleItem(m, "")
	signalsOf := func(item monitoring.Item) (signals []alert.Signal) {
		item.Port.Chosen = true
		r := monitoring.Result{item}
		if m.SystemdUnits != nil && item.Key != "" { // a unit is listed beside its host
			r = monitoring.Result{healthy, item}
		}
		for range max(m.Confirm, 1) {
			for _, v := range state.Observe(policy, r) {
				signals = append(signals, alert.Signal{
					Source: alert.FromMonitor, Name: m.Name, Node: string(m.On), Key: v.Key, Concern: v.Concern,
					Priority: v.Priority, NoData: v.NoData, Message: v.Message, Fact: v.Said(), Detail: v.Detail, Exceeded: v.Exceeded,
				})
			}
		}
		return signals
	}
	if what != monitoring.AlreadyFailedKey {
		signalsOf(healthy)
	}
	x := episode{title: "monitor " + m.Name + ", " + what, begin: signalsOf(bad), end: signalsOf(healthy)}
	if len(x.begin) != 1 {
		s.Fatalf("%s: got %+v, want one problem", x.title, x.begin)
	}
	ownAdvice := fact.Advice(x.begin[0].Fact) != ""
	if !ownAdvice && m.Advice(monitoring.Problem{Key: x.begin[0].Key, Fact: x.begin[0].Fact}) == nil {
		s.Errorf("%s has no advice", x.title)
	}
	return x
}

// sampleItem has values with many digits. They are healthy, except for that of one metric.
func sampleItem(m *monitoring.Monitor, exceeded string) monitoring.Item {
	item := monitoring.Item{Key: sampleKey(m)}
	for _, metric := range slices.Sorted(maps.Keys(m.Thresholds)) {
		t := m.Thresholds[metric]
		healthy, bad := *t.Warning*0.88731, *cmp.Or(t.Critical, t.Warning)*1.05791
		if t.Lower() {
			healthy, bad = *t.Warning*4.1931, *cmp.Or(t.Critical, t.Warning)*0.71379
		}
		if strings.HasSuffix(metric, "_percent") {
			bad = min(bad, 99.137)
		}
		value := healthy
		if metric == exceeded {
			value = bad
		}
		item = item.With(metric, value)
		switch {
		case metric == "certificate_days":
			item.CertificateOf = "https://shop.example"
			if m.TCP != nil {
				item.CertificateOf = "192.0.2.11:443"
			}
			item.CertificateEnd = problemStart.Add(time.Duration(value * float64(24*time.Hour))).Unix()
		case metric == "used_percent" && m.Type().DiskSource() != "":
			item.SizeBytes = 268_435_456_000
			item = item.With("free_bytes", float64(item.SizeBytes)*(1-value/100))
		}
	}
	switch {
	case m.Systemd != nil:
		item.Message = m.Systemd.Unit + " is active (running, loaded)"
	case m.RAID != nil:
		item = item.Saying(alertfact.ArrayComplete.New(item.Key))
	case m.Bonds != nil:
		item = item.Saying(alertfact.BondLinkUp.New("bond0", item.Key))
	case m.CPU != nil && exceeded != "":
		item.Busiest = []monitoring.Program{{Name: "java", Amount: 71.382}, {Name: "gzip", Amount: 4.917}}
	case m.Memory != nil && exceeded != "":
		item.Busiest = []monitoring.Program{{Name: "java", Amount: 12_884_911_888}}
	}
	return item
}

func sampleKey(m *monitoring.Monitor) string {
	switch {
	case m.Disk != nil:
		return cmp.Or(m.Disk.Path, "/backup")
	case m.WindowsResource != nil && m.WindowsResource.Type == "disk":
		return "D:"
	case m.Network != nil, m.Bonds != nil:
		return "eth0"
	case m.RAID != nil:
		return "md0"
	case m.NetworkMounts != nil:
		return "/mnt/nas"
	case m.Containers != nil:
		return "shop"
	case m.Name == "postgresql-archiving":
		return ""
	case m.SQL != nil && m.SQL.Require != nil && m.Name != "postgresql-slots":
		return "db0"
	case m.SQL != nil && m.SQL.Key != "":
		return "orders"
	case m.SNMP != nil:
		return map[string]string{"storage": "/backup", "interfaces": "Gi0/7", "sensors": "Inlet", "memory": "Processor"}[m.SNMP.Table]
	}
	return ""
}

// sampleFailures returns the usual ways in which a type of check fails.
func sampleFailures(s *replicatest.Solo, m *monitoring.Monitor) monitoring.Result {
	item := monitoring.Item{Key: sampleKey(m), Outcome: monitoring.Failed}
	switch {
	case m.Ping != nil:
		return monitoring.Result{monitoring.Failure(network.Silent("192.0.2.11", 3001*time.Millisecond))[0].With("loss_percent", 100)}
	case m.TCP != nil:
		return monitoring.Failure(network.Refused(netip.AddrPortFrom(netip.MustParseAddr("192.0.2.11"), m.TCP.Port)))
	case m.Redis != nil:
		return monitoring.Failure(network.Refused("redis at 127.0.0.1:6379"))
	case m.Containers != nil:
		return monitoring.Result{item.Saying(alertfact.ContainerExited.New(item.Key, alertfact.ExitedWith.New(2))), item.Saying(alertfact.ContainerUnhealthy.New(item.Key))}
	case m.Name == "postgresql-archiving":
		item = item.Saying(alertfact.ColumnDiffers.New("archiving", "failing"))
	case m.Name == "postgresql-slots":
		item = item.Saying(alertfact.ColumnDiffers.New("slot", "lost"))
	case m.SQL != nil && m.SQL.Require != nil:
		item = item.Saying(alertfact.ColumnDiffers.New(slices.Max(slices.Collect(maps.Keys(m.SQL.Require))), "No"))
	case m.SQL != nil:
		return monitoring.Failure(network.Refused(m.SQL.Driver + " at 192.0.2.11"))
	case m.Systemd != nil:
		item = item.Saying(alertfact.UnitFailed.New(m.Systemd.Unit, alertfact.KilledBy.New("SIGSEGV"), m.Systemd.Unit))
	case m.SystemdUnits != nil:
		item.Key = "mailer.service"
		how := alertfact.ExitedWith.New(2)
		return monitoring.Result{item.Saying(alertfact.UnitFailed.New(item.Key, how, item.Key)), item.Saying(alertfact.UnitCrashing.New(item.Key, how, item.Key))}
	case m.Disk != nil && m.Disk.Path == "":
		item.Outcome, item.ReadOnly = "", true
		item.Values = sampleItem(m, "").Values
	case m.RAID != nil:
		rebuilding := monitoring.Item{Key: item.Key, Outcome: monitoring.Degraded}.Saying(alertfact.ArrayRebuilding.New(item.Key, "sdc1", "25%"))
		return monitoring.Result{item.Saying(alertfact.ArrayDegraded.New(item.Key, "sdb1")), rebuilding}
	case m.Bonds != nil:
		item = item.Saying(alertfact.BondLinkDown.New("bond0", item.Key, 1, 2))
	case m.NetworkMounts != nil:
		item = item.Saying(alertfact.MountHangs.New(item.Key, "nas:/export"))
	case m.Network != nil, m.SNMP != nil && m.SNMP.Table == "interfaces":
		item.Outcome, item.Message = monitoring.Down, "the link is down"
	case m.SNMP != nil && m.SNMP.Table == "sensors":
		item.Message = "the reading is " + monitoring.WithUnit("celsius", 61) + ", above the device's limit of " + monitoring.WithUnit("celsius", 55)
	case m.HTTP != nil, m.SNMP != nil, m.WindowsResource != nil:
		return realFailure(s, m.Check)
	default:
		return nil
	}
	return monitoring.Result{item}
}

var loopbackPort = regexp.MustCompile(`127\.0\.0\.1(:\d+)?`)

// realFailure runs a check against a web server that answers 502, or an SNMP agent that is silent.
func realFailure(s *replicatest.Solo, check monitoring.Check) monitoring.Result {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	defer web.Close()
	silent, err := new(net.ListenConfig).ListenPacket(s.Context(), "udp", "127.0.0.1:0")
	s.Must(err)
	defer silent.Close()
	seal := func(plain string) futago.Secret {
		sealed, err := replicatest.Keys{}.Seal(plain)
		s.Must(err)
		return sealed
	}
	node := &futago.Node{
		ID: "db1", Addresses: []netip.Addr{netip.MustParseAddr("127.0.0.1")},
		SNMP:  &futago.SNMPAccess{Community: seal("public"), Port: netip.MustParseAddrPort(silent.LocalAddr().String()).Port()},
		WinRM: &futago.WinRMAccess{User: "monitor", Password: seal("secret"), Port: netip.MustParseAddrPort(web.Listener.Addr().String()).Port()},
	}
	timeout := time.Minute
	if check.SNMP != nil {
		timeout = 20 * time.Millisecond
	}
	if check.HTTP != nil {
		request := *check.HTTP
		request.URL = web.URL + "/"
		check.HTTP = &request
	}
	ctx, cancel := context.WithTimeout(s.Context(), timeout)
	defer cancel()
	r := checks.New(&check, node, replicatest.Keys{})(ctx)
	r[0].Message = loopbackPort.ReplaceAllString(r[0].Message, "192.0.2.11")
	return r
}

// ruleEpisodes has the first sample of each shipped rule.
func ruleEpisodes(s *replicatest.Solo) (list []episode) {
	config := eventrule.Config{Names: mib.NewTable(nil), Nodes: s.Replica().Machine.Index()}
	unseen := map[string]eventrule.Rule{}
	for _, pack := range packs.All() {
		for _, rule := range pack.Rules {
			store(s, eventrule.Rules, rule)
			ready, err := eventrule.Compile(rule)
			s.Must(err)
			config.Rules, unseen[rule.Name] = append(config.Rules, ready), rule
		}
	}
	set, err := eventrule.NewSet(config)
	s.Must(err)
	signalOf := func(event string) alert.Signal {
		hits := set.Match(eventrule.Occurrence{Event: 1, Count: 1, Trap: packstest.Receive(strings.TrimSpace(event))}, &compiled.Allowance{})
		hits[0].Host = "" // the samples name various hosts
		return hits[0].Signal
	}
	samples, err := os.ReadFile("../../eventrule/packs/testdata/events.txt")
	s.Must(err)
	for line := range strings.Lines(string(samples)) {
		fields := strings.Split(line, "|")
		rule, first := unseen[strings.TrimSpace(fields[0])]
		if !first {
			continue
		}
		delete(unseen, rule.Name)
		x := episode{title: "rule " + rule.Name, begin: []alert.Signal{signalOf(fields[2])}}
		if rule.Count != nil {
			x.begin[0] = x.begin[0].Saying(alertfact.EventsCounted.New(rule.Count.Events, rule.Count.Within.D(), alert.Said(alert.FromRule, x.begin[0].Message, nil)))
		}
		if rule.Clear != nil {
			x.end = []alert.Signal{signalOf(fields[3])}
		}
		list = append(list, x)
	}
	if len(unseen) > 0 {
		s.Errorf("these rules lack a sample event: %v", slices.Sorted(maps.Keys(unseen)))
	}
	return list
}
