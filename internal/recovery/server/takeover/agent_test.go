package takeover_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// agent is node n1: the real file watches on a real directory, a log file, and a cron job that calls.
// No procedure reverts it.
type agent struct {
	sim     *tasktest.Sim
	inbox   string
	watches *watch.Watches
	stop    func()
	call    monitoring.CallRequest
	reader  monitoring.LogReader
	// written is the length of the log, and read what the managers have of it.
	written, read int
	files, calls  int
	lastStep      time.Time
	// exports counts the requests that the destination has received.
	exports atomic.Int64
}

func newAgent(s *tasktest.Sim) *agent {
	a := &agent{sim: s, inbox: replicatest.MemoryDir(s), lastStep: time.Now().Add(-15 * time.Second)}
	s.SetAgents(a)
	s.Set(monitoring.Monitors, `{"name":"app","on":"n1","log":{"path":"/app.log"}}`)
	a.reader.Log = (&monitoring.Log{Path: "/app.log"}).Key()

	s.Set(monitoring.Monitors, `{"name":"cron","on":"n1","call":{"period":"1m","grace":"1m"}}`)
	url, err := s.Services().Monitors.IssueCallURL(s.Context(), "cron", monitoring.CallURLRequest{})
	s.Must(err)
	a.call = monitoring.CallRequest{Monitor: "cron", Node: "n1", Secret: path.Base(url)}

	s.Serve("store.test", func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		a.exports.Add(1)
	})
	s.Set(destination.Destinations, `{"name":"store","clickhouse":{"url":"http://store.test/"}}`)

	ctx, cancel := context.WithCancel(s.Context())
	a.watches, err = watch.New(ctx, watch.Options{Dir: replicatest.MemoryDir(s), Managers: a, Logger: slog.New(slog.DiscardHandler)})
	s.Must(err)
	a.stop = func() {
		cancel()
		a.watches.Wait()
	}
	return a
}

func (*agent) Presence(futago.FacilityID) monitoring.Presence {
	return monitoring.Presence{Connected: true, Capable: true, Polled: time.Now()}
}
func (*agent) News(...futago.FacilityID) {}
func (*agent) Prod(...futago.FacilityID) {}
func (*agent) Served(a futago.Agent) (current, former []futago.FacilityID, err error) {
	if len(a.KnownAs) > 0 { // a host of the moving node, which the leader may not have seen there
		return a.Facilities, nil, nil
	}
	return []futago.FacilityID{"n1"}, nil, nil
}

// Send implements [watch.Managers].
func (a *agent) Send(ctx context.Context, route string, in, out any) error {
	body, err := json.Marshal(in)
	var claim consumed.Claim
	var report consumed.Report
	if err := errors.Join(err, json.Unmarshal(body, &claim), json.Unmarshal(body, &report)); err != nil {
		return err
	}
	for ; ctx.Err() == nil; task.Sleep(ctx, 300*time.Millisecond) {
		switch l := a.sim.Acting(); {
		case l == nil:
			continue
		case route == consumed.ClaimPath:
			*out.(*consumed.Record), err = l.Triggers.ClaimFiles(ctx, claim)
		case route == consumed.ReportPath:
			*out.(*consumed.Holder), err = l.Triggers.ReportFiles(ctx, "n1", report)
		}
		if err == nil || futago.CodeOf(err) == futago.CodeNotFound {
			return err
		}
	}
	return ctx.Err()
}

// step polls, and at intervals gets a file and a log line, and calls.
func (a *agent) step() {
	s := a.sim
	order, _ := s.Leader().Triggers.Watches([]futago.FacilityID{"n1"})
	if len(order.Watches) > 0 {
		a.watches.Take(futago.AgentOrders{Topics: []futago.Topic{{Watch: &order}}})
	}
	if time.Since(a.lastStep) < 25*time.Second {
		return
	}
	a.lastStep = time.Now()
	a.files++
	file := filepath.Join(a.inbox, fmt.Sprint(a.files, ".csv"))
	s.Must(errors.Join(os.WriteFile(file, []byte("x"), 0o600), os.Chtimes(file, time.Now(), time.Now())))
	if s.Services().Monitors.TakeCall(s.Context(), a.call) == nil {
		a.calls++
	}
	a.written++
	a.sendLog()
}

// sendLog sends the lines after the position that the managers have stored.
func (a *agent) sendLog() {
	s, id := a.sim, futago.Agent{ID: "n1"}
	at, err := s.Services().Agents.ClaimLog(s.Context(), id, monitoring.LogClaim{Monitor: "app", Node: "n1", LogReader: a.reader})
	if err != nil {
		return
	}
	a.reader.Epoch = at.Epoch
	a.read, _ = strconv.Atoi(string(at.Parts["file"]))
	line := monitoring.Entry{Monitor: "app", Node: "n1", At: time.Now(), Reader: a.reader}
	part := line
	line.Line = &monitoring.Line{Text: fmt.Sprint("lines up to ", a.written)}
	part.Part = &monitoring.LogPart{Key: "file", Value: []byte(strconv.Itoa(a.written))}
	if s.Leader().Monitors.Report(s.Context(), id, monitoring.Report{Entries: []monitoring.Entry{line, part}}) == nil {
		a.read = a.written
	}
}
