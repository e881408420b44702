package tasktest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
)

// Receiver is a webhook that records what it accepted.
type Receiver struct {
	sim *Sim

	mu       sync.Mutex
	reply    ReplyFunc
	accepted []Accepted
}

// Accepted is a message and the true time at which its receiver accepted it.
type Accepted struct {
	alert.Message
	Time time.Time
}

// ReplyFunc returns the HTTP status for a message; 2xx accepts it. It may set headers, or sleep.
type ReplyFunc func(http.Header, alert.Message) int

// Channel adds a channel to a new receiver, which accepts everything.
func (s *Sim) Channel(name string) *Receiver {
	s.Helper()
	r := &Receiver{sim: s}
	s.Serve(name+".test", r.serve)
	s.Set(notify.Channels, `{"name":%q,"webhook":{"url":"http://%[1]s.test/"}}`, name)
	return r
}

// RouteAll sends every alert at once to the new channel "ops".
func (s *Sim) RouteAll() *Receiver {
	s.Helper()
	r := s.Channel("ops")
	s.Set(alert.Routes, `{"name":"all","channels":["ops"],"group_wait":"0s"}`)
	return r
}

// OnMessage sets how the receiver replies from now on. With nil, it accepts everything.
func (r *Receiver) OnMessage(f ReplyFunc) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reply = f
}

func (r *Receiver) serve(w http.ResponseWriter, req *http.Request) {
	var m alert.Message
	status := http.StatusOK
	r.mu.Lock()
	reply := r.reply
	r.mu.Unlock()
	if json.NewDecoder(req.Body).Decode(&m) != nil { // its sender was killed
		status = http.StatusBadRequest
	} else if reply != nil {
		status = reply(w.Header(), m)
	}
	if status/100 == 2 {
		r.mu.Lock()
		r.accepted = append(r.accepted, Accepted{m, time.Now()})
		r.mu.Unlock()
	}
	w.WriteHeader(status)
}

// Accepted returns the messages in the order of their acceptance, including repeated ones.
func (r *Receiver) Accepted() []Accepted {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.accepted)
}

// Notices returns what the receiver has accepted about the alerts of a name.
func (r *Receiver) Notices(name string) (list []alert.Notice) {
	for _, m := range r.Accepted() {
		list = append(list, m.Alerts...)
	}
	return slices.DeleteFunc(list, func(n alert.Notice) bool { return n.Name != name })
}

// Await returns the first notice with a name and priority.
func (r *Receiver) Await(name string, p alert.Priority) (notice alert.Notice) {
	r.sim.Helper()
	r.sim.Await(name+" "+string(p), func() error {
		for _, notice = range r.Notices(name) {
			if notice.Priority == p {
				return nil
			}
		}
		return fmt.Errorf("the receiver has %+v", r.Accepted())
	})
	return notice
}

// Alerts lists up to 1,000 alerts.
func (s *Sim) Alerts(q alert.Query) []alert.Alert {
	s.Helper()
	q.Limit = 1000
	page, err := s.Services().Alerts.Alerts(s.Context(), q)
	s.Must(err)
	return page.Alerts
}

// Operate takes an operator's action on alerts.
func (s *Sim) Operate(op alert.Operation) {
	s.Helper()
	_, err := s.Services().Alerts.OperateAlerts(s.Context(), Actor(), op)
	s.Must(err)
}
