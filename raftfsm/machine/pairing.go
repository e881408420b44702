package machine

import (
	"encoding/binary"
	"net/netip"

	"github.com/futago/futago/internal/event/pairing"
	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/dedup"
	"github.com/futago/futago/store"
)

// cachedReceipts is how many events' receipts are kept to save reading their rows.
const cachedReceipts = 1 << 14

// decidedFrame marks a batch's frame in the running hash. Each of its events then names its place there.
const decidedFrame = 0xfe

// pairer is the deduplication state that cluster version 2 adds.
type pairer struct {
	*pairing.Ledger
	receipts []dedup.Group                   // by ID modulo cachedReceipts
	bodies   []pairedBody                    // of the current batch
	chunk    trapblock.Chunk[store.EventRow] // takes the current batch's events, if that has a frame
	row      store.EventRow                  // saves an allocation for each event
	backlog  pairing.Backlog
}

type pairedBody struct {
	pairing.Message
	complete bool
	recipe   trapblock.Recipe
	framed   int // its place in the batch's frame, if that has it
}

func (t *transaction) beginPairing(b *command.TrapBatch) {
	p := &t.m.pairer
	if p.receipts == nil && len(b.Bodies) > 0 {
		p.receipts = make([]dedup.Group, cachedReceipts)
	}
	p.bodies, p.backlog = p.bodies[:0], t.tx.Backlog()
	block, framed := &b.Block, 0
	var source netip.Addr
	var node futago.FacilityID
	for i := range b.Bodies {
		body := &b.Bodies[i]
		if i == 0 || body.Source != source {
			source, node = body.Source, t.m.multihomed(body.Source)
		}
		var claim trapblock.Claim
		complete := len(body.Trap) > 0
		if len(block.Claims) == 0 {
			claim, complete = pairing.ClaimOf(body)
		} else {
			claim = block.Claims[i]
		}
		p.bodies = append(p.bodies, pairedBody{pairing.MessageOf(&claim, body, node), complete || claim.Framed, claim.Recipe, framed})
		if claim.Framed {
			framed++
		}
	}
	p.chunk = nil
	if framed > 0 {
		p.chunk = t.tx.Chunk(block.Frame, framed)
		t.m.buf = appendBytes(append(t.m.buf, decidedFrame), block.Frame)
	}
}

// insert stores a new event, whose trap is the body-th of the current batch.
func (t *transaction) insert(row *store.EventRow, body uint32) error {
	p := &t.m.pairer
	if p.chunk == nil {
		return t.tx.InsertEvents([]store.EventRow{*row})
	}
	b := &p.bodies[body]
	t.m.buf = binary.AppendUvarint(t.m.buf, uint64(b.framed))
	return p.chunk.Add(row, b.framed, b.recipe)
}

// multihomed returns the only node with an address, if that node has other addresses too.
func (m *Machine) multihomed(a netip.Addr) futago.FacilityID {
	if ids := m.world.index.Origin(futago.Origin{Address: a}); len(ids) == 1 {
		if n, ok := m.world.index.Node(ids[0]); ok && len(n.Addresses) > 1 {
			return n.ID
		}
	}
	return ""
}

// closeEvent must be called for an event that is deleted, or changed by a replay.
func (m *Machine) closeEvent(key futago.Key, id uint64) {
	m.judge.Close(key, id)
	if m.pairer.receipts != nil {
		m.pairer.receipts[id%cachedReceipts].ID = 0
	}
}

// receiptsOf returns nil for ID 0 and for a closed event.
func (t *transaction) receiptsOf(id uint64) (*dedup.Group, error) {
	if id == 0 {
		return nil, nil
	}
	g := &t.m.pairer.receipts[id%cachedReceipts]
	if g.ID != id {
		if r, err := t.tx.ChunkReceipts(id); err != nil || r != nil && r.Replayed != 0 {
			return nil, err
		} else if r != nil { // pairing needs no more of it
			*g = dedup.Group{ID: id, Count: r.Count, First: r.First, Last: r.Last}
			return g, nil
		}
		list, err := spill{t}.Groups([]uint64{id})
		if len(list) == 0 {
			return nil, err
		}
		*g = list[0]
	}
	return g, nil
}

// pair decides on a copy at cluster version 2. The verdict has no group if the copy's trap
// is needed and was left out.
func (t *transaction) pair(x dedup.Copy, body pairedBody, rule dedup.RuleID) (v dedup.Verdict, err error) {
	m, p := t.m, &t.m.pairer
	if v, known, err := m.judge.Match(x, m.applied.NextEvent, spill{t}); known || err != nil {
		return v, err
	}
	r := m.judge.RuleOf(rule)
	c := pairing.Copy{Message: body.Message, Slot: x.Slot, At: x.At, Within: max(int64(r.PairWithin), 0), Fold: max(int64(r.Fold), 0)}
	id, err := p.Pair(&c, p.backlog)
	if err != nil {
		return v, err
	}
	g, err := t.receiptsOf(id)
	switch {
	case g != nil:
		return addReceipt(g, x, futago.ReasonPaired), nil
	case err != nil || !body.complete:
		return v, err
	case r.Mode == futago.ModeWindow:
		return m.judge.Judge(x, rule, m.applied.NextEvent, spill{t})
	}
	if g, err = t.receiptsOf(p.Repeated(&c)); err != nil {
		return v, err
	}
	reason := futago.ReasonRepeat
	// A repeat must raise the event's count, which is the larger of the managers' counts.
	if g == nil || g.Count[x.Slot] < g.Count[1-x.Slot] || max(x.At-g.First[x.Slot], g.First[x.Slot]-x.At) >= c.Fold {
		g, reason = &p.receipts[m.applied.NextEvent%cachedReceipts], futago.ReasonFirst
		*g = dedup.Group{ID: m.applied.NextEvent, At: x.At}
	}
	return addReceipt(g, x, reason), p.Add(&c, g.ID, p.backlog)
}

func addReceipt(g *dedup.Group, c dedup.Copy, reason futago.Reason) dedup.Verdict {
	s := c.Slot
	g.Count[s]++
	if g.Count[s] == 1 {
		g.First[s], g.Last[s] = c.At, c.At
	}
	g.First[s], g.Last[s] = min(g.First[s], c.At), max(g.Last[s], c.At)
	return dedup.Verdict{New: reason == futago.ReasonFirst, Reason: reason, Group: g}
}

func (m *Machine) advancePairing(copies int) error {
	watermarks := [futago.Slots]int64{m.spools[0].mark.Watermark, m.spools[1].mark.Watermark}
	return m.pairer.Advance(watermarks, copies, m.pairer.backlog)
}

func (t *transaction) savePairing() error {
	p := &t.m.pairer
	p.JudgeHorizon = t.m.judge.Horizon()
	t.m.applied.Horizon = min(p.JudgeHorizon, p.Horizon())
	return p.Save(t.tx.PutState, t.m.version >= clusterversion.V3)
}
