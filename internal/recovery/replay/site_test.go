package replay

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"net/url"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/spool"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/store"
)

// side is one of two histories: a real state machine, and its log.
type side struct {
	t       testing.TB
	store   *store.Store
	machine *machine.Machine
	term    uint64
	log     []machine.Entry
}

func newSide(t testing.TB, path, clusterID string) *side {
	t.Helper()
	s := &side{t: t, term: 1}
	var err error
	if s.store, err = store.Open(t.Context(), store.Options{Path: path, ClusterID: clusterID}); err == nil {
		s.machine, err = machine.Open(t.Context(), s.store, machine.Options{})
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// add puts an entry into the log, and applies it unless the member lost power
// before.
func (s *side) add(e command.Entry, applied bool) machine.Result {
	s.t.Helper()
	data, err := command.Encode(e)
	if err != nil {
		s.t.Fatal(err)
	}
	x := machine.Entry{Index: uint64(len(s.log) + 1), Term: s.term, Data: data}
	s.log = append(s.log, x)
	if !applied {
		return machine.Result{}
	}
	res, err := s.machine.Apply(s.t.Context(), []machine.Entry{x})
	if err != nil {
		s.t.Fatal(err)
	}
	return res[0]
}

// occurrence is a trap that truly happened, and who received it.
type occurrence struct {
	text string
	at   time.Time
	a, b bool
}

func (o *occurrence) record() futago.Received {
	return futago.Received{
		At: o.at.UnixNano(), Kind: futago.KindSyslog, Transport: futago.TransportUDP, Source: netip.MustParseAddrPort("192.0.2.1:514"),
		Raw: []byte("<29>Nov 22 04:05:06 device app[7]: " + o.text),
	}
}

func batch(m futago.MemberID, id command.ID, first uint64, records []futago.Received) *command.TrapBatch {
	b := &command.TrapBatch{Member: m, Spool: id, First: first}
	for i := range records {
		r := &records[i]
		t, key := syslog.Decode(r, &futago.IntakeSettings{})
		b.Bodies = append(b.Bodies, command.Body{
			Key: key, Kind: r.Kind, Source: r.Source.Addr(), Severity: t.Severity, Trap: command.AppendTrap(nil, &t),
		})
		b.Copies = append(b.Copies, command.Copy{Body: uint32(i), At: r.At})
		b.Watermark, b.ProposedAt = r.At, r.At
	}
	return b
}

// The occurrences of a world, by number: both managers record the first ones
// together, then a works alone; what it received last is in its log alone, and
// then in its spool alone.
const (
	together = 40
	alone    = 140
	inLog    = 160
	inSpool  = 180
)

// world is two histories: a's directory, and the cluster that went on with b.
type world struct {
	dir      string
	node     member.Node
	happened []occurrence
	*winner
}

// newWorld makes both. Every 5th occurrence is missed by b and every 7th by a; some
// texts come again and again. rejoined says that a new manager a is there already.
func newWorld(t *testing.T, rejoined bool) *world {
	t.Helper()
	w := &world{dir: filepath.Join(t.TempDir(), "lost")}
	d, err := member.Init(member.InitOptions{
		Dir: w.dir, ClusterName: "plant1", ThirdVote: member.ThirdVoteManager, Now: time.Now(),
		Addresses: member.Addresses{Cluster: "192.0.2.10:7701", API: "192.0.2.10:7700"},
	})
	if err != nil {
		t.Fatal(err)
	}
	w.node = d.Node()
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	start := time.Now().Add(-time.Hour).Truncate(time.Second)
	for i := range inSpool {
		o := occurrence{text: fmt.Sprint("probe ", i), at: start.Add(time.Duration(i) * 700 * time.Millisecond), a: i%7 != 3, b: i%5 != 3 || i%7 == 3}
		if i%20 == 0 {
			o.text, o.a, o.b = "heartbeat", true, true
		}
		w.happened = append(w.happened, o)
	}
	lost := newSide(t, filepath.Join(w.dir, "state.db"), w.node.ClusterID)
	w.winner = &winner{side: newSide(t, filepath.Join(t.TempDir(), "state.db"), w.node.ClusterID), id: w.node.ClusterID, pages: 17}
	t.Cleanup(func() {
		if err := w.store.Close(); err != nil {
			t.Error(err)
		}
	})
	both := func(e command.Entry) { lost.add(e, true); w.add(e, true) }
	nonce := rand.Uint32()
	meta := func(n int) command.Meta {
		return command.Meta{ID: command.ID{1, byte(nonce), byte(nonce >> 8), byte(nonce >> 16), 15: byte(n)}, At: start.Add(time.Duration(n) * time.Second), By: "mai"}
	}
	both(&command.PutUser{Meta: meta(1), Create: true, User: futago.User{Name: "mai", Role: futago.RoleAdmin, PasswordHash: "1"}})
	web := futago.Node{ID: "web1", Platform: futago.PlatformLinux, SSH: &futago.SSHAccess{User: "root", Password: "sealed:1"}}
	both(&command.ChangeRepository{Meta: meta(7), Change: futago.RepositoryChange{Nodes: []futago.Node{web, {ID: "web2", Platform: futago.PlatformLinux}}}})

	sp, err := spool.Open(spool.Options{Dir: filepath.Join(w.dir, "spool")})
	if err != nil {
		t.Fatal(err)
	}
	producer := sp.Producer("test", false)
	sent, spoolB := map[futago.MemberID]uint64{}, command.ID{2}
	for i := range w.happened {
		o := &w.happened[i]
		r := []futago.Received{o.record()}
		if o.a {
			if _, err := producer.Append([]futago.Received{o.record()}); err != nil {
				t.Fatal(err)
			}
			sent["a"]++
			b := batch("a", sp.ID(), sent["a"], r)
			switch {
			case i < together:
				both(b)
			case i < alone:
				lost.add(b, true)
			case i < inLog:
				lost.add(b, false)
			}
		}
		if o.b {
			sent["b"]++
			b := batch("b", spoolB, sent["b"], r)
			if i < together {
				both(b)
			} else {
				w.add(b, true)
			}
		}
		switch i {
		case together:
			w.term = 3
			lost.add(&command.PutIntakeSettings{Meta: meta(2), Settings: futago.IntakeSettings{Revision: 1, TimeZone: "Asia/Tokyo"}}, true)
			lost.add(&command.PutUser{Meta: meta(3), User: futago.User{Name: "mai", Role: futago.RoleAdmin, PasswordHash: "2"}}, true)
			lost.add(&command.DeleteUser{Meta: meta(4), Name: "nobody"}, true) // refused
			web.Notes = "a new disk"
			lost.add(&command.ChangeRepository{Meta: meta(8), Revision: 1, Change: futago.RepositoryChange{
				Remove: []futago.FacilityID{"web2"}, Nodes: []futago.Node{web}, Scopes: []futago.Scope{{ID: "WEB", Nodes: []futago.FacilityID{"web1"}}},
			}}, true)
			w.add(&command.PutUser{Meta: meta(5), Create: true, User: futago.User{Name: "emi", Role: futago.RoleViewer}}, true)
		case alone:
			lost.add(&command.PutToken{Meta: meta(6), Token: futago.Token{ID: "t1", Name: "ci", Role: futago.RoleViewer}}, false)
			lost.add(&command.PutGroup{Meta: meta(61), Group: futago.Group{Name: "web", Failback: true}}, false)
			lost.add(&command.PutAgent{Meta: meta(9), Agent: futago.Agent{ID: "a1", Name: "web1"}, Token: &futago.AgentToken{ID: "t2", Agents: 1}}, false)
		}
	}
	if rejoined { // whose watermark closes what waits for the old one's copies
		idle := batch("a", command.ID{3}, 1, nil)
		idle.Watermark = time.Now().UnixNano()
		w.add(idle, true)
		last := batch("b", spoolB, sent["b"]+1, nil)
		last.Watermark = idle.Watermark
		w.add(last, true)
	}
	if err := errors.Join(sp.Ack(5), sp.Close(), lost.store.Close(), writeLog(w.dir, lost.log)); err != nil {
		t.Fatal(err)
	}
	return w
}

func writeLog(dir string, entries []machine.Entry) error {
	b, err := raftboltdb.New(raftboltdb.Options{Path: filepath.Join(dir, "raft.db"), MsgpackUseNewTimeFormat: true})
	if err != nil {
		return err
	}
	var logs []*raft.Log
	for _, e := range entries {
		logs = append(logs, &raft.Log{Index: e.Index, Term: e.Term, Type: raft.LogCommand, Data: e.Data})
	}
	return errors.Join(b.StoreLogs(logs), b.Close())
}

// winner is a Cluster: a real state machine behind what the API would answer.
type winner struct {
	*side
	id    string
	pages int  // size of a page of events, 0 for what is asked for
	down  bool // manager b does not answer
	depth uint64
	steps int
	// fault, when not nil, may fail a step before or after it took effect.
	fault func(step int, after bool) error
}

func (w *winner) Status(context.Context) (futago.ClusterStatus, error) {
	ms := func(id futago.MemberID) futago.MemberStatus {
		return futago.MemberStatus{Member: id, Reachable: true, Applied: 7}
	}
	a, b := ms("a"), ms("b")
	a.Reachable, b.Reachable = false, !w.down
	b.Local.Spool = futago.SpoolStatus{Depth: w.depth}
	return futago.ClusterStatus{ClusterName: "plant1", ClusterID: w.id, Members: []futago.MemberStatus{a, b}}, nil
}

func (w *winner) Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	if w.pages > 0 {
		q.Limit = w.pages
	}
	return w.store.Events(ctx, q)
}

func (w *winner) Milestone(ctx context.Context, entry uint64) (futago.Milestone, error) {
	return w.store.Milestone(ctx, entry)
}

func (w *winner) Switch(ctx context.Context, term uint64) (futago.Switch, error) {
	return w.store.Switch(ctx, term)
}

func (w *winner) Replays(ctx context.Context) ([]futago.Replay, error) { return w.store.Replays(ctx) }

func (w *winner) Replay(_ context.Context, b futago.ReplayBatch) error {
	w.steps++
	for _, after := range []bool{false, true} {
		if w.fault != nil {
			if err := w.fault(w.steps, after); err != nil {
				return err
			}
		}
		if !after {
			p := &command.Replay{Meta: command.Meta{At: time.Now().UTC(), By: "mai"}, Batch: b}
			p.ID[0], p.ID[1] = 9, byte(w.steps)
			if err := w.add(p, true).Err(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *winner) Get(ctx context.Context, path string, _ url.Values, out any) error {
	var v any
	var err error
	switch path {
	case settingsPath:
		v, err = w.store.Settings(ctx)
	case usersPath:
		v, err = w.store.Users(ctx)
	case tokensPath:
		v, err = w.store.Tokens(ctx)
	case repositoryPath:
		v, err = w.store.Repository(ctx)
	case registrationPath:
		v, err = w.store.Registration(ctx)
	case agentsPath:
		v, err = w.store.Agents(ctx)
	}
	if err != nil {
		return err
	}
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return json.Unmarshal(b, out)
}
