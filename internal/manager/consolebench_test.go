package manager_test

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
	"github.com/futago/futago/store/search"
)

var (
	consoleEvents  = flag.Uint64("console-events", 100_000, "number of events in BenchmarkConsolePages")
	consoleHistory = flag.String("console-history", "", "directory that keeps those events for later runs")
)

const benchNodes, benchScopes, benchAlerts, benchUnits = 10_000, 100, 1000, 100

func benchNode(i int) (futago.FacilityID, netip.Addr) {
	return futago.FacilityID(fmt.Sprintf("host%05d", i)), netip.AddrFrom4([4]byte{10, 2, byte(i >> 8), byte(i)})
}

// benchEvent is a syslog message of any node but the last, which stays silent.
func benchEvent(r *rand.Rand, id uint64, at time.Time) store.EventRow {
	host, address := benchNode(r.IntN(benchNodes - 1))
	text := fmt.Sprintf([...]string{
		"<30>%s %s sshd[812]: Accepted publickey for user%d",
		"<27>%s %s kernel: Line protocol on Interface GigabitEthernet0/%d, changed state to down",
		"<30>%s %s nginx[900]: GET /api/orders/%d HTTP/1.1 status 200",
		"<29>%s %s systemd[1]: Started Session %d of user root.",
	}[r.IntN(4)], at.UTC().Format(time.Stamp), host, r.IntN(5000))
	trap, key := syslog.Decode(&futago.Received{At: at.UnixNano(), Source: netip.AddrPortFrom(address, 514), Raw: []byte(text)}, &futago.IntakeSettings{})
	binary.BigEndian.PutUint64(key[:], id)
	seen := [2]int64{at.UnixNano(), at.UnixNano()}
	return store.EventRow{
		ID: id, At: seen[0], Kind: trap.Kind, Severity: trap.Severity, Source: address, Key: key,
		Reason: futago.ReasonPaired, Count: [2]uint64{1, 1}, First: seen, Last: seen, Trap: command.AppendTrap(nil, &trap),
	}
}

// fillHistory extends the databases in dir to a packed and indexed history of 100 events a second.
func (s *site) fillHistory(dir string, events uint64) {
	ctx, stop := context.WithCancel(s.t.Context())
	defer stop()
	s.must(os.MkdirAll(dir, 0o700))
	db, err := store.Open(ctx, store.Options{Path: filepath.Join(dir, "state.db")})
	s.must(err)
	index, err := search.Open(ctx, search.Options{Path: filepath.Join(dir, "search.db"), Store: db, Rate: math.MaxInt32})
	s.must(err)
	indexed := make(chan error)
	go func() { indexed <- index.Run(ctx) }()
	id, err := db.NewestEvent(ctx)
	s.must(err)
	r, end := rand.New(rand.NewPCG(1, id)), time.Now()
	for id < events {
		var rows []store.EventRow
		for ; id < events && len(rows) < 8192; id++ {
			rows = append(rows, benchEvent(r, id+1, end.Add(-time.Duration(events-id)*10*time.Millisecond)))
		}
		tx, err := db.Begin(ctx)
		s.must(err)
		s.must(errors.Join(tx.PutState(clusterversion.StateName, clusterversion.Encode(clusterversion.Floor)), tx.InsertEvents(rows)))
		s.must(tx.Commit(store.Applied{NextEvent: id + 1, Horizon: id + 1}))
		for more := true; more; {
			more, err = db.History().Pack(ctx, id, math.MaxInt64)
			s.must(err)
		}
	}
	for index.Indexed() < id {
		time.Sleep(100 * time.Millisecond)
	}
	stop()
	s.must(errors.Join(<-indexed, index.Close(), db.Close()))
}

// fillSite adds nodes with three monitors each, scopes, open alerts, job units with hourly triggers, and sessions.
func (r remote) fillSite() (session string) {
	repo := futago.Repository{Scopes: make([]futago.Scope, benchScopes)}
	for i := range benchNodes {
		id, address := benchNode(i)
		repo.Nodes = append(repo.Nodes, futago.Node{ID: id, Platform: futago.PlatformLinux, Addresses: []netip.Addr{address}})
		scope := &repo.Scopes[i%benchScopes]
		scope.ID, scope.Nodes = futago.FacilityID(fmt.Sprint("rack", i%benchScopes)), append(scope.Nodes, id)
	}
	r.importNodes(repo)
	var nodes []futago.FacilityID
	for _, rack := range repo.Scopes {
		nodes = append(nodes, rack.Nodes...)
	}
	r.monitorUsage("ALL", nodes, func(_ string, node int) float64 { return float64(node % 80) })
	r.do(200, "PUT", "rules/raid", `{"name":"raid","event":{"pattern":"RAID degraded"}}`)
	for i := range benchAlerts {
		host, _ := benchNode(i)
		r.s.sendAs(string(host), "RAID degraded", r.at)
		if i%100 == 99 {
			r.s.awaitReply(r.at, "/alerts?on="+string(host), "RAID")
		}
	}
	r.s.measure(r.at, "host00007", "queue", 12)
	for i := range benchUnits {
		r.do(200, "PUT", fmt.Sprint("jobs/u", i), fmt.Sprintf(`{"id":"u%d","jobs":[{"id":"j","approval":{"question":"Proceed?"}}]}`, i))
		r.do(204, "PUT", fmt.Sprint("triggers/t", i), fmt.Sprintf(`{"name":"t%d","start":{"unit":"u%[1]d"},"schedule":{"cron":"%d * * * *"}}`, i, i%60))
		session = r.start(fmt.Sprint("u", i))
	}
	return session
}

// processCPU includes the manager's background work, but depends little on the host's load.
func processCPU(b *testing.B) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkConsolePages loads each page from a real manager over HTTPS. The slowest request
// is usually the first, which finds no cached answer.
func BenchmarkConsolePages(b *testing.B) {
	s, history := newSite(b, member.ThirdVoteRegister), cmp.Or(*consoleHistory, b.TempDir())
	s.fillHistory(history, *consoleEvents)
	s.must(os.CopyFS(s.dir(futago.MemberA), os.DirFS(history)))
	s.change = func(_ futago.MemberID, c *config.Config) { c.Timing.Heartbeat = futago.Duration(time.Second) }
	s.start(futago.MemberA)
	admin := s.awaitRecords(s.leader(futago.MemberA))
	session := admin.fillSite()
	admin.do(200, "GET", fmt.Sprint("/events/", *consoleEvents), "")
	for path := range strings.FieldsSeq(fmt.Sprintf(`/ /alerts?on=rack7 /alerts?resolved /alerts/1 /events /events?before=%[1]d /events/%[1]d
		/events?text=publickey /events?text=orders+4711 /events?text=absent /events?severity=err /events?severity=emerg /events?to=10h
		/events?facility=rack7 /events?facility=host00007 /events?facility=host09999 /events?facility=ALL
		/part/histogram /part/histogram?text=publickey /part/histogram?facility=rack7 /part/histogram?facility=host00007
		/alerts /alerts?group=node&search=raid /silences?on=rack7 /monitors /monitors/cpu /monitors/disk?sort=-used_percent
		/part/unhandled /part/names?kinds=pages,scopes,nodes,monitors,jobs&q=h /nodes?sort=-disk
		/nodes /nodes?scope=rack7 /nodes?search=host0999 /nodes/host00007 /nodes/host09999 /nodes/host00007/graphs /agents
		/reports /reports?on=rack7 /reports/jobs /part/availability?monitor=cpu /explore/top?metric=disk_used_percent
		/sessions /%[2]s /jobs /jobs/u1 /schedule /schedule?days=31 /calendars /groups /lb /guests /cluster /part/cluster /audit
		/explore /add/host
		/config /api/v1/nodes?limit=200`, *consoleEvents/3, session)) {
		b.Run(strings.Replace(path, session, "sessions/ID", 1), func(b *testing.B) {
			var slowest time.Duration
			before := processCPU(b)
			for b.Loop() {
				start := time.Now()
				if page, _ := admin.do(200, "GET", path, ""); strings.Contains(page, "timed out") {
					b.Error("the search timed out")
				}
				slowest = max(slowest, time.Since(start))
			}
			b.ReportMetric((processCPU(b)-before).Seconds()*1000/float64(b.N), "cpu-ms")
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(b.Elapsed().Seconds()*1000/float64(b.N), "mean-ms")
			b.ReportMetric(slowest.Seconds()*1000, "max-ms")
		})
	}
}
