package controller

import (
	"encoding/json"
	"net/http"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// reportLimit bounds the reports that wait for a manager.
const reportLimit = 256

// reports are events of this host that wait for its manager, which records them in
// the history. They are in the process's own log in any case.
type reports struct {
	mu      sync.Mutex // guards what follows
	waiting []controllerlink.Report
	dropped uint64
}

func (q *reports) add(r controllerlink.Report) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) >= reportLimit {
		q.dropped++
		return
	}
	q.waiting = append(q.waiting, r)
}

// send hands the reports to send, in order, until one is not taken.
func (q *reports) send(send func(controllerlink.Message) error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.waiting) > 0 && send(controllerlink.Message{Report: &q.waiting[0]}) == nil {
		q.waiting = q.waiting[1:]
	}
}

func (q *reports) status() futago.QueueStatus {
	q.mu.Lock()
	defer q.mu.Unlock()
	return futago.QueueStatus{Name: "reports of the controller", Depth: uint64(len(q.waiting)), Limit: reportLimit, Dropped: q.dropped}
}

// report logs an event and brings it into the history. It does not wait.
func (c *Controller) report(topic string, severity futago.Severity, message string) {
	c.record(controllerlink.Report{Topic: topic, Severity: severity, Message: message})
}

// record is report for an event that may have a fact.
func (c *Controller) record(r controllerlink.Report) {
	c.log.Info("report", "topic", r.Topic, "severity", r.Severity.String(), "message", r.Message)
	r.At = c.now().UTC().Truncate(time.Microsecond)
	c.reports.add(r)
	c.reports.send(c.manager.send)
}

// maxReport bounds an event that comes in.
const maxReport = 64 << 10

// takeReport takes an event from another program on this host.
func (c *Controller) takeReport(w http.ResponseWriter, r *http.Request) {
	var e controllerlink.Report
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxReport)).Decode(&e); err != nil || e.Topic == "" || e.Message == "" {
		http.Error(w, "this is not an event", http.StatusBadRequest)
		return
	}
	c.record(e)
	w.WriteHeader(http.StatusNoContent)
}
