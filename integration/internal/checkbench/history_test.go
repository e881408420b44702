package checkbench

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/store"
)

// The history of an old site, for each of its nodes.
const (
	siteDays        = 400
	checksOfNode    = 5
	alertsOfNode    = 33
	changesOfNode   = 53
	sessionsOfNode  = 43 // within the 30 days for which they are kept
	day             = 24 * time.Hour
	samplesPerBlock = 120
)

// history writes a seeded past into the database of a stopped manager, as the leader's tasks would have.
type history struct {
	*testing.B
	tx    *store.Tx
	rng   *rand.Rand
	nodes int
	now   time.Time
}

func writeHistory(b *testing.B, path string, nodes int, now time.Time) {
	db, err := store.Open(b.Context(), store.Options{Path: path})
	must(b, err)
	applied, err := db.Applied(b.Context())
	must(b, err)
	h := history{B: b, rng: rand.New(rand.NewPCG(1, 0)), nodes: nodes, now: now}
	commit := func(write func()) {
		h.tx, err = db.Begin(b.Context())
		must(b, err)
		write()
		must(b, h.tx.Commit(applied))
	}
	commit(h.alerts)
	commit(h.changes)
	commit(h.sessions)
	h.results(commit)
	must(b, db.Close())
}

func (h *history) put(class, name string, v any) {
	doc, err := json.Marshal(v)
	must(h.B, errors.Join(err, h.tx.Records().Write(record.Doc{Class: class, Name: name, Value: doc})))
}

// each spreads a number of things evenly over some days, on random nodes.
func (h *history) each(perNode, days int, visit func(id uint64, at time.Time, node string)) (count int) {
	count = perNode * h.nodes
	step := time.Duration(days-1) * day / time.Duration(count)
	for i := 1; i <= count; i++ {
		visit(uint64(i), h.now.Add(-time.Hour-time.Duration(count-i)*step), fmt.Sprint("n", h.rng.IntN(h.nodes)))
	}
	return count
}

func (h *history) alerts() {
	const message = "the connection to 127.0.0.1:8080 was refused; check that the service runs"
	count := h.each(alertsOfNode, siteDays, func(id uint64, at time.Time, node string) {
		end := at.Add(10 * time.Minute)
		h.put(string(alert.Archive), alert.DocName(id), alert.Alert{
			ID: id, Source: alert.FromMonitor, Name: fmt.Sprint("m", id%checksOfNode), Node: node,
			Priority: alert.OK, Message: "healthy: latency_ms=0.4", Count: 1, Since: at, ChangedAt: end, Ending: "resolved",
			Problem: &alert.Problem{Priority: alert.Critical, Message: message},
			History: []alert.Entry{
				{At: at, Priority: alert.Critical, Text: "critical: " + message},
				{At: at, Text: "queued for channel mail by route all"},
				{At: at.Add(time.Minute), By: "admin", Request: "r", Text: "acknowledged by admin: restarting it"},
				{At: end, Priority: alert.OK, Text: "ok: healthy"},
				{At: end, Text: "queued for channel mail by route all"},
			},
		})
	})
	h.put("alert counters", "alerts", map[string]int{"alerts": count})
}

func (h *history) changes() {
	count := h.each(changesOfNode, siteDays, func(id uint64, at time.Time, node string) {
		side := func(n uint64) json.RawMessage {
			return fmt.Appendf(nil, `{"id":%q,"platform":"linux","addresses":["127.0.0.1"],"description":"rack %d"}`, node, n)
		}
		h.put("audit change", fmt.Sprintf("%016x", id), access.Entry{
			ID: id, At: at, Member: "a", Who: "admin", From: "local", Request: "PUT /api/v1/nodes/" + node, Outcome: access.Done, Status: 200,
			Changes: []access.Change{{Object: "nodes/" + node, Before: side(id), After: side(id + 1)}},
		})
	})
	h.put("audit head", "audit", map[string]any{"last": count, "bytes": map[string]int{}, "written": map[string]string{}})
}

func (h *history) sessions() {
	h.each(sessionsOfNode, 30, func(number uint64, at time.Time, node string) {
		id, unit := fmt.Sprint("s", number), futago.JobID(fmt.Sprint("u", number%20))
		s := futago.JobSession{ID: id, StartedAt: at, Day: at.Format(time.DateOnly), Trigger: futago.JobTrigger{Kind: "schedule", By: "t", Due: at}}
		must(h.B, json.Unmarshal(fmt.Appendf(nil, `{"id":%q,"jobs":[{"id":"a","on":%q,"run":{"command":"true"}}]}`, unit, node), &s.Unit))
		must(h.B, h.tx.InsertSession(number, s))
		must(h.B, h.tx.PutSessionRun(futago.SessionRun{Session: id, Job: "a", Node: futago.FacilityID(node), State: futago.JobEnded, End: futago.RunExited, Status: futago.JobNormal}))
		for _, job := range []futago.JobID{"a", unit} {
			must(h.B, h.tx.PutSessionJob(futago.SessionJob{
				Session: id, Job: job, State: futago.JobEnded, Status: futago.JobNormal, Reason: futago.JobRan, StartedAt: at, EndedAt: at.Add(time.Second),
			}))
		}
	})
}

// results has one for each check and minute: today's as samples, and the others as hourly summaries.
func (h *history) results(commit func(func())) {
	today := h.now.Truncate(day)
	var blocks uint32
	for n := *resultDays - 1; n > 0; n-- {
		blocks++
		commit(func() { h.block(blocks, today.AddDate(0, 0, -n), 1440, timeseries.EncodeSummaries) })
	}
	summaries := uint64(blocks)
	for at := today; at.Before(h.now); at = at.Add(samplesPerBlock * time.Minute) {
		blocks++
		commit(func() {
			h.block(blocks, at, min(samplesPerBlock, 1+int(h.now.Sub(at).Minutes())), timeseries.EncodeChunk)
		})
	}
	commit(func() {
		var c samples.Change
		for i := range h.nodes * checksOfNode {
			of := samples.Identity{Node: futago.FacilityID(fmt.Sprint("n", i/checksOfNode)), Monitor: fmt.Sprint("m", i%checksOfNode), Type: monitoring.UpType, Metric: monitoring.UpMetric}
			c.Series = append(c.Series, samples.Series{ID: uint32(i + 1), Identity: of, Name: timeseries.Name(of), Day: h.now.UnixMilli() / timeseries.Day})
		}
		must(h.B, h.tx.WriteSamples(&c))
		h.put("sample cursor", "samples", map[string]int{"batch": int(blocks), "series": len(c.Series)})
		h.put(string(timeseries.Progresses), timeseries.ProgressName, timeseries.Progress{Sealed: uint64(blocks), Summarised: summaries, SealedAt: h.now, LastBlock: blocks, DefaultMiB: 10_000})
		h.put(string(record.Positions), timeseries.ProgressName, record.Position{Step: 1})
	})
}

// block has about one outage of ten minutes for each alert.
func (h *history) block(id uint32, from time.Time, minutes int, encode func([]timeseries.Point) []byte) {
	chunk := func(outage int) []byte {
		points := make([]timeseries.Point, minutes)
		for i := range points {
			points[i].T = from.Add(time.Duration(i) * time.Minute).UnixMilli()
			if i < outage || i >= outage+10 {
				points[i].V = 1
			}
		}
		return encode(points)
	}
	last := from.Add(time.Duration(minutes-1) * time.Minute)
	c := samples.Change{Block: samples.Block{ID: id, Summary: minutes > samplesPerBlock, Ready: true, First: from.UnixMilli(), Last: last.UnixMilli(), Through: uint64(id)}}
	healthy := chunk(minutes)
	for i := range h.nodes * checksOfNode {
		data, outage := healthy, h.rng.IntN(1440*siteDays*checksOfNode/alertsOfNode)
		if outage < minutes {
			data = chunk(outage)
		}
		c.Chunks = append(c.Chunks, samples.Chunk{Block: id, Series: uint32(i + 1), Data: data})
		c.Block.Bytes += int64(len(data))
	}
	must(h.B, h.tx.WriteSamples(&c))
}
