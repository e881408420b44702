package pairing

import (
	"bytes"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type state map[string][]byte

func (s state) get(name string) ([]byte, error)     { return s[name], nil }
func (s state) put(name string, value []byte) error { s[name] = bytes.Clone(value); return nil }

// copyOf is a copy of message n. Pairing waits a minute for the other.
func copyOf(n, slot int, stamp, at time.Duration) *Copy {
	const start = 1_763_800_000e9
	return &Copy{
		identity: futago.Key{byte(n), byte(n >> 8)}, sender: uint64(n % 3), stamp: start + int64(stamp),
		Slot: slot, At: start + int64(at), Within: int64(time.Minute),
	}
}

func TestLedger_Pair(t *testing.T) {
	unique := copyOf(1, 1, 0, time.Hour)
	unique.unique = true
	for name, c := range map[string]struct {
		second *Copy
		event  uint64
	}{
		"the other manager's copy":     {copyOf(1, 1, 0, time.Second), 7},
		"stamped a little later":       {copyOf(1, 1, 2*time.Second, time.Second), 7},
		"late, but with a unique time": {unique, 7},
		"late":                         {copyOf(1, 1, 0, time.Hour), 0},
		"stamped much later":           {copyOf(1, 1, 6*time.Second, time.Second), 0},
		"the same manager's":           {copyOf(1, 0, 0, time.Second), 0},
		"another message":              {copyOf(4, 1, 0, time.Second), 0},
	} {
		l, err := Load(state{}.get)
		must(t, err)
		must(t, l.Add(copyOf(1, 0, 0, 0), 7, nil))
		for _, want := range []uint64{c.event, 0} { // a copy pairs once
			if event, err := l.Pair(c.second, nil); err != nil || event != want {
				t.Errorf("%s: event %d, %v; want %d", name, event, err, want)
			}
		}
	}
}

func TestLedger_SaveAndLoad(t *testing.T) {
	const messages = packedSize + cellSize + 1
	for _, packs := range [][]bool{{false}, {true}, {false, true}} {
		saved := state{}
		l, err := Load(saved.get)
		must(t, err)
		for n := range messages {
			must(t, l.Add(copyOf(n, 0, 0, 0), uint64(n+1), nil))
			if n%2 == 0 {
				_, err = l.Pair(copyOf(n, 1, 0, 0), nil)
				must(t, err)
			}
		}
		for _, pack := range packs {
			must(t, l.Save(saved.put, pack))
			l, err = Load(saved.get)
			must(t, err)
		}
		for n := range messages {
			if event, err := l.Pair(copyOf(n, 1, 0, 0), nil); err != nil || event != uint64(n%2*(n+1)) {
				t.Fatalf("packed %v: message %d pairs with event %d, %v", packs, n, event, err)
			}
		}
		for name, value := range saved {
			if len(value) == 0 {
				continue
			}
			cut := maps.Clone(saved)
			cut[name] = value[:len(value)-1]
			if _, err := Load(cut.get); futago.CodeOf(err) != futago.CodeCorrupt {
				t.Errorf("packed %v: with %s cut short: %v", packs, name, err)
			}
		}
	}
}

func TestFrame_TakesOnlyEnoughBodies(t *testing.T) {
	for _, n := range []int{trapblock.MinFramed - 1, trapblock.MinFramed} {
		b, traps := &command.TrapBatch{Bodies: make([]command.Body, n+1)}, [][]byte{}
		for i := range n { // the last body is omitted
			b.Bodies[i].Trap = command.AppendTrap(nil, &futago.Trap{Kind: futago.KindSyslog, Raw: []byte{byte(i)}})
			traps = append(traps, b.Bodies[i].Trap)
		}
		AddClaims(b)
		Frame(b)
		var f trapblock.Frame
		framed := f.Read(b.Block.Frame) == nil && slices.EqualFunc(f.Parts, traps, bytes.Equal)
		if claims := b.Block.Claims; framed != (n == trapblock.MinFramed) || claims[0].Framed != framed || claims[n].Framed || (b.Bodies[0].Trap == nil) != framed {
			t.Errorf("%d bodies: framed %t, claims %+v", n, framed, claims)
		}
	}
}
