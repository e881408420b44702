package effect

import (
	"encoding/json"
	"slices"
	"sync"
)

// Receiver gets the outcome of a client's writes. They may run in parallel, but its fields are
// only used while none is in flight.
type Receiver struct {
	// WantsChanges asks for a whole [Report], and not only its effect.
	WantsChanges bool

	// Status is the HTTP status of the last write.
	Status int
	// Report is that of the last write. It has no Effect if the write was not one of configuration.
	Report Report

	mu sync.Mutex
}

// Headers is an http.Header. Pure packages import this one, so it does not import net/http.
type Headers interface {
	Get(name string) string
	Set(name, value string)
}

// Ask prepares the request of a write.
func (r *Receiver) Ask(request Headers) {
	if r.WantsChanges {
		request.Set("Accept", MediaType)
	}
}

// Receive reads the status and headers of the response to a write. It reports whether the body is a [Report].
func (r *Receiver) Receive(status int, response Headers) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Status = status
	r.Report = Report{Effect: Effect(response.Get(Header))}
	return response.Get("Content-Type") == MediaType
}

// Unwrap reads a [Report], and returns the operation's own body. That is nil if it has none.
func (r *Receiver) Unwrap(body []byte) ([]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	err := json.Unmarshal(body, &r.Report)
	return r.Report.Result, err
}

// ChangesOf returns the last write's change of one object. The list is empty if there is none.
func (r *Receiver) ChangesOf(o Object) []Change {
	at := slices.IndexFunc(r.Report.Changes, func(c Change) bool { return c.Object == o })
	if at < 0 {
		return nil
	}
	return r.Report.Changes[at : at+1]
}

// On returns the effect of the last write on one of its objects, or "" if that is not known.
func (r *Receiver) On(o Object) Effect {
	own := r.ChangesOf(o)
	switch {
	case len(own) > 0:
		return own[0].Effect
	case len(r.Report.Changes) > 0 || r.Report.Effect == Unchanged:
		return Unchanged
	}
	return ""
}
