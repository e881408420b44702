package machine

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/event/pairing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
)

// delivery is a syslog message that reaches managers "a", "b" or "ab".
type delivery struct {
	seconds  float64
	to, text string
}

func sentAt(seconds float64) time.Time {
	return time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC).Add(time.Duration(seconds * 1e9))
}

func stamped(seconds float64, text string) string {
	return "<11>1 " + sentAt(seconds).Format(time.RFC3339Nano) + " sw9 port - - - " + text
}

type deliveryLog struct {
	testLog
	sent    [futago.Slots]uint64
	sources [futago.Slots]netip.Addr
}

func newDeliveryLog(t tester) *deliveryLog {
	return &deliveryLog{t: t, sources: [...]netip.Addr{source, source}}
}

func (l *deliveryLog) raise() Entry {
	p := command.Of(entry.RaiseVersion{To: clusterversion.V2})
	*p.Header() = l.meta(1)
	return l.add(p)
}

// deliver adds a batch of each manager.
func (l *deliveryLog) deliver(list ...delivery) (entries []Entry) {
	for slot, member := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		b := testBatch(member, l.sent[slot]+1)
		for _, d := range list {
			b.Watermark = sentAt(d.seconds).UnixNano()
			if !strings.Contains(d.to, string(member)) {
				continue
			}
			trap, key := syslog.Decode(&futago.Received{At: b.Watermark, Source: netip.AddrPortFrom(l.sources[slot], 514), Raw: []byte(d.text)}, nil)
			body := command.Body{Key: key, Kind: trap.Kind, Source: l.sources[slot], Severity: trap.Severity, Trap: command.AppendTrap(nil, &trap)}
			if slot == 1 && d.to == "ab" {
				body.Trap = pairing.Stub(body.Trap)
			}
			b.Copies, b.Bodies = append(b.Copies, command.Copy{Body: uint32(len(b.Bodies)), At: b.Watermark}), append(b.Bodies, body)
			l.sent[slot]++
		}
		entries = append(entries, l.add(b))
	}
	return entries
}

// history applies the log at once and, on another member, with a restart after each entry.
func (l *deliveryLog) history(t *testing.T) []futago.Event {
	t.Helper()
	m, restarted := newMember(t, 0), newMember(t, 1)
	m.apply(l.entries...)
	for _, e := range l.entries {
		restarted.apply(e)
		restarted.restart()
	}
	same(t, m, restarted)
	return m.events()
}

func (l *deliveryLog) expect(t *testing.T, want string) {
	t.Helper()
	var got []string
	for _, e := range l.history(t) {
		text := e.Trap.Message + " "
		for _, r := range e.Receipts {
			text += strings.Repeat(string(r.Member), int(r.Count))
		}
		got = append(got, text)
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPairing(t *testing.T) {
	const counted = `<13>1 2026-03-01T10:00:00Z web5 app - - [meta sequenceId="%d"] x`
	x := stamped(0, "x")
	for name, c := range map[string]struct {
		want string
		sent []delivery
	}{
		"queue after a day":  {"x ab", []delivery{{0, "a", x}, {86000, "", ""}, {86400, "b", x}}},
		"queue with a gap":   {"x a, x ab", []delivery{{0, "a", x}, {1.5, "a", stamped(1.5, "x")}, {60, "b", stamped(1.5, "x")}}},
		"queue of repeats":   {"x aabb", []delivery{{0, "a", x}, {0.5, "a", stamped(0.5, "x")}, {60, "b", x}, {60, "b", stamped(0.5, "x")}}},
		"both queues":        {"x ab, x ab", []delivery{{90, "ab", x}, {90, "ab", stamped(30, "x")}}},
		"late without stamp": {"x a, x b", []delivery{{0, "a", "<11>x"}, {60, "b", "<11>x"}}},
		"stamped twice":      {"x ab, y a", []delivery{{0, "a", x}, {0, "a", stamped(0, "y")}, {1, "b", stamped(1, "x")}}},
		"counters":           {"x ab", []delivery{{0, "a", fmt.Sprintf(counted, 7)}, {60, "b", fmt.Sprintf(counted, 1)}}},
		"worse repeat":       {"x ab, x ab", []delivery{{0, "ab", "<14>x"}, {0.2, "ab", "<10>x"}}},
		"one copy each":      {"x a, up a, x b", []delivery{{0, "a", x}, {3, "a", stamped(3, "up")}, {6, "b", stamped(6, "x")}}},
		"flap":               {"x ab, up ab, x ab", []delivery{{0, "ab", x}, {0.2, "ab", stamped(0, "up")}, {0.4, "ab", x}}},
		"end of fold":        {"x aabb, x ab", []delivery{{0, "ab", x}, {0.9, "ab", x}, {1, "ab", x}}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newDeliveryLog(t)
			l.raise()
			for _, d := range c.sent {
				l.deliver(d)
			}
			l.expect(t, c.want)
		})
	}
}

func TestPairing_TwoAddresses(t *testing.T) {
	l := newDeliveryLog(t)
	l.raise()
	l.sources[1] = source.Next()
	l.deliver(delivery{0, "a", stamped(0, "x")}, delivery{0, "b", stamped(0, "x")})
	l.add(&command.ChangeRepository{Meta: l.meta(1), Change: futago.RepositoryChange{Nodes: []futago.Node{{ID: "r1", Addresses: l.sources[:]}}}})
	l.deliver(delivery{1, "ab", stamped(1, "y")})
	l.expect(t, "x a, x b, y ab")
}

func TestPairing_AcrossUpgrade(t *testing.T) {
	l := newDeliveryLog(t)
	l.deliver(delivery{0, "a", stamped(0, "old")}, delivery{60, "b", stamped(0, "old")}, delivery{60, "a", "<11>x"})
	l.raise()
	l.deliver(delivery{61, "ab", "<11>y"}, delivery{61, "b", "<11>x"})
	l.expect(t, "old a, x ab, old b, y ab")
}

func TestPairing_Storm(t *testing.T) {
	l, random := newDeliveryLog(t), rand.New(rand.NewPCG(1, 2))
	l.raise()
	list, missing := make([]delivery, 3000), map[string]uint64{}
	for i := range list {
		at, text := float64(i)/1000, string(rune('k'+random.IntN(5)))
		list[i] = delivery{at, "ab", stamped(at, text)}
		missing[text] += 2
	}
	for part := range slices.Chunk(list, 700) {
		l.deliver(part...)
	}
	events := l.history(t)
	for _, e := range events {
		missing[e.Trap.Message] -= e.Copies
		if e.Copies != 2*e.Count {
			t.Errorf("event %d has count %d and %d copies", e.ID, e.Count, e.Copies)
		}
	}
	for text, n := range missing {
		if n != 0 || len(events) > 150 {
			t.Errorf("%d events; %s lacks %d copies", len(events), text, n)
		}
	}
}

// The queue's events have left memory and are packed by the time it arrives.
func TestPairing_Backlog(t *testing.T) {
	m, l := newMember(t, 0), newDeliveryLog(t)
	m.apply(l.raise())
	const queued, hour = 2100, 3600
	queue := make([]delivery, queued)
	for i := range queue {
		queue[i] = delivery{0, "a", stamped(0, fmt.Sprint("message ", i))}
	}
	m.apply(l.deliver(append(queue, delivery{0, "a", "<11>bare"}, delivery{0, "a", "<11>bare"}, delivery{0, "a", stamped(0, "x")})...)...)
	for i := range 50 {
		filler := make([]delivery, 2000)
		for j := range filler {
			filler[j] = delivery{2, "a", stamped(float64(i*2000+j)/1e6, "filler")}
		}
		m.apply(l.deliver(filler...)...)
	}
	if _, err := m.store.History().Pack(t.Context(), math.MaxInt64, math.MaxInt64); err != nil {
		t.Fatal(err)
	}
	m.restart()
	m.apply(l.deliver(delivery{20, "b", "<11>bare"}, delivery{20, "b", "<11>bare"}, delivery{20, "b", stamped(1, "x")})...)
	for i := range queue {
		queue[i].seconds, queue[i].to = 24*hour, "b"
	}
	m.apply(l.deliver(delivery{seconds: 24 * hour})...)
	m.apply(l.deliver(queue[1:]...)...)
	if e, err := m.s.Event(t.Context(), 2); err != nil || len(e.Receipts) != 2 || m.Stats().Events != 0 || m.Stats().Paired != queued+2 {
		t.Fatalf("%+v, receipts %+v, %v", m.Stats(), e.Receipts, err)
	}
	m.apply(l.deliver(delivery{seconds: 26 * hour})...)
	m.apply(l.deliver(delivery{26 * hour, "b", queue[0].text})...)
	if m.Stats().Events != 1 {
		t.Error("the backlog was not pruned")
	}
}

// BenchmarkPairing compares the cluster versions at 30,000 messages a second.
func BenchmarkPairing(b *testing.B) {
	for _, name := range []string{"distinct/ab", "storm/ab", "distinct/a", "storm/a"} {
		for _, version := range []string{"v1", "v2"} {
			b.Run(name+"/"+version, func(b *testing.B) {
				m, l := newMember(b, 0), newDeliveryLog(b)
				if version == "v2" {
					l.raise()
				}
				load, to, _ := strings.Cut(name, "/")
				list := make([]delivery, b.N)
				for i := range list {
					at, n := float64(i)/30_000, i
					if load == "storm" && i%20 != 0 {
						n %= 64
					}
					list[i] = delivery{at, to, stamped(at, fmt.Sprint("message ", n))}
				}
				for part := range slices.Chunk(list, benchBatch) {
					l.deliver(part...)
				}
				b.ResetTimer()
				for entries := range slices.Chunk(l.entries, 8) {
					m.apply(entries...)
				}
			})
		}
	}
}
