package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/operation"
)

const (
	waitParameter = "wait"
	maxWait       = 10 * time.Minute
	// maxWaiters is how many requests wait at once. Further ones get the current outcome.
	maxWaiters = 2000
	// The pause between two checks of an outcome grows from firstPause to longestPause.
	firstPause, longestPause = 50 * time.Millisecond, time.Second
	// absencePatience is how long this manager may lack what the leader has just accepted.
	absencePatience = 3 * time.Second
)

// awaiting is the middleware of the routes that take wait. It comes before all others, so a waiting request
// holds only its connection. The manager that was asked waits, also if it has forwarded the change.
func (a *API) awaiting(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		kind, isKnown := awaitable[r.Method+" "+chi.RouteContext(r.Context()).RoutePattern()]
		query, err := url.ParseQuery(r.URL.RawQuery)
		waits := err == nil && query.Has(waitParameter)
		mayLoseAddress := kind == movesLeader && floatingConn(r.Context()) != nil
		if !isKnown || !waits && !mayLoseAddress {
			next.ServeHTTP(w, r)
			return
		}
		x := &wait{a: a, w: w, r: r, next: next, leaving: a.floating.hold(w, r), began: time.Now(), query: r.URL.RawQuery}
		if !waits {
			x.switchAtFloatingAddress(r.Context())
			return
		}
		if x.length, err = waitLength(query[waitParameter]); err != nil {
			writeProblem(w, r, a.problem(r.Context(), err))
			return
		}
		query.Del(waitParameter)
		x.query = query.Encode()
		if r.Method == http.MethodGet {
			x.read(r.Context())
		} else {
			x.change(r.Context())
		}
	})
}

func waitLength(values []string) (time.Duration, error) {
	length, err := time.ParseDuration(values[0])
	if err != nil || length < 0 || length > maxWait || len(values) > 1 {
		return 0, fieldProblem("query."+waitParameter, "expected one duration of up to 10m, such as 60s")
	}
	return length, nil
}

// wait is one request to a route that takes wait.
type wait struct {
	a    *API
	w    http.ResponseWriter
	r    *http.Request
	next http.Handler
	// query is the request's, without wait.
	query string

	began  time.Time
	length time.Duration
	// leaving is closed when the request's address is about to move.
	leaving <-chan struct{}
}

// serve runs the route, and returns its reply. One that holds does not accept has been sent.
func (x *wait) serve(ctx context.Context, holds func(status int, outcome futago.OperationOutcome) bool) *heldReply {
	reply := &heldReply{ResponseWriter: x.w, holds: holds, keepsBody: x.r.Method != http.MethodGet}
	r := x.r.Clone(ctx)
	r.URL.RawQuery = x.query
	x.next.ServeHTTP(middleware.NewWrapResponseWriter(reply, r.ProtoMajor), r)
	return reply
}

// switchAtFloatingAddress replies 202 to a switchover that has yet to begin, because 204 says that it is done.
func (x *wait) switchAtFloatingAddress(ctx context.Context) {
	reply := x.serve(ctx, func(status int, outcome futago.OperationOutcome) bool {
		isSwitchover := strings.HasPrefix(x.w.Header().Get(operation.URLHeader), operation.SwitchesPath)
		return status == http.StatusNoContent && outcome == futago.OutcomeRunning && isSwitchover
	})
	if reply.held {
		x.send(http.StatusAccepted, nil, reply.progress())
	}
}

// change sends the route's reply with the fields of the outcome.
func (x *wait) change(ctx context.Context) {
	reply := x.serve(ctx, func(status int, outcome futago.OperationOutcome) bool {
		if outcome == "" && status < http.StatusMultipleChoices {
			x.w.Header().Add(warning.Header, "wait had no effect: this request has no outcome, or the leader runs an older release")
		}
		return outcome != ""
	})
	if !reply.held {
		return
	}
	status, doc, p := reply.status, reply.body.Bytes(), reply.progress()
	if status >= http.StatusMultipleChoices { // the operation was carried out, and has failed
		status, doc, p = http.StatusOK, nil, failureIn(doc)
	}
	if status == http.StatusNoContent {
		status = http.StatusOK
	}
	if p.Outcome != futago.OutcomeSucceeded && p.OutcomeURL != "" {
		p = x.await(ctx, p)
	}
	x.send(status, doc, p)
}

// read sends the route's reply as of the end of the wait. If that is unavailable, it sends only the outcome.
func (x *wait) read(ctx context.Context) {
	reply := x.serve(ctx, func(status int, outcome futago.OperationOutcome) bool {
		mayLag := status == http.StatusNotFound && strings.HasPrefix(x.r.URL.Path, operation.Path)
		return mayLag || status == http.StatusServiceUnavailable || outcome == futago.OutcomeRunning
	})
	if !reply.held {
		return
	}
	p := reply.progress()
	if reply.status != http.StatusOK {
		again := url.URL{Path: x.r.URL.Path, RawQuery: x.query}
		p = futago.Progress{Outcome: futago.OutcomeRunning, OutcomeURL: again.String()}
	}
	if reply.status == http.StatusServiceUnavailable {
		x.send(http.StatusOK, nil, p)
		return
	}
	p = x.await(ctx, p)
	if x.isInterrupted() {
		x.send(http.StatusOK, nil, p)
		return
	}
	x.w.Header().Del(operation.OutcomeHeader)
	reply = x.serve(ctx, func(status int, _ futago.OperationOutcome) bool { return status == http.StatusServiceUnavailable })
	if reply.held {
		x.send(http.StatusOK, nil, p)
	}
}

func (x *wait) isInterrupted() bool {
	select {
	case <-x.leaving:
	case <-x.a.closing:
	case <-x.r.Context().Done():
	default:
		return false
	}
	return true
}

// await checks an operation until it has an outcome, the time has passed, or the wait is interrupted.
func (x *wait) await(ctx context.Context, p futago.Progress) futago.Progress {
	deadlines := http.NewResponseController(x.w) // every real connection has them
	_ = deadlines.SetReadDeadline(time.Time{})
	_ = deadlines.SetWriteDeadline(time.Now().Add(x.length + writeTimeout))
	defer x.a.waiters.Add(-1)
	if x.a.waiters.Add(1) > maxWaiters {
		x.length = 0
		x.w.Header().Set("Retry-After", "1")
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		select {
		case <-x.leaving:
		case <-x.a.closing:
		case <-ctx.Done():
		}
	}()
	accepted := time.Now()
	for pause := firstPause; ctx.Err() == nil; pause = min(pause*3/2, longestPause) {
		status, doc := x.check(ctx, p.OutcomeURL)
		var latest futago.Progress
		switch {
		case status == http.StatusOK && json.Unmarshal(doc, &latest) == nil:
			p = latest
		case status == http.StatusNotFound && time.Since(accepted) > absencePatience:
			p = operation.Judged(p, failureIn(doc))
		case status == http.StatusUnauthorized, status == http.StatusForbidden:
			return p
		}
		left := x.length - time.Since(x.began)
		if p.Outcome != futago.OutcomeRunning || left <= 0 {
			return p
		}
		select {
		case <-time.After(min(pause, left)):
		case <-ctx.Done():
		}
	}
	x.w.Header().Set("Retry-After", "1")
	return p
}

// checkKey marks the context of a check, which the metrics do not count as a request.
type checkKey struct{}

// check reads an outcome as the caller would, so each check has the caller's current rights, and its own memory.
func (x *wait) check(ctx context.Context, path string) (status int, doc []byte) {
	target, err := url.Parse(path)
	if err != nil {
		return http.StatusInternalServerError, nil
	}
	ctx = context.WithValue(ctx, chi.RouteCtxKey, nil) // it is routed from the start
	r := x.r.Clone(context.WithValue(ctx, checkKey{}, true))
	r.Method, r.URL, r.RequestURI = http.MethodGet, target, path
	r.Body, r.ContentLength, r.TransferEncoding = http.NoBody, 0, nil
	r.Header.Del("Accept")
	holdsAll := func(int, futago.OperationOutcome) bool { return true }
	reply := &heldReply{ResponseWriter: nowhere{}, holds: holdsAll, keepsBody: true}
	x.a.Handler().ServeHTTP(reply, r) //nolint:contextcheck // the request carries the context
	return reply.status, reply.body.Bytes()
}

// failureIn returns the outcome that a problem document describes.
func failureIn(doc []byte) futago.Progress {
	var problem Problem
	_ = json.Unmarshal(doc, &problem) // it has failed, even without a reason
	return futago.Progress{Outcome: futago.OutcomeFailed, OutcomeReason: problem.Detail, OutcomeFact: problem.Fact}
}

// send replies with a JSON object, which may be missing, and the fields of an outcome.
func (x *wait) send(status int, doc []byte, p futago.Progress) {
	members := map[string]json.RawMessage{}
	_ = json.Unmarshal(doc, &members) // a reply without a body has no members
	maps.DeleteFunc(members, func(name string, _ json.RawMessage) bool { return strings.HasPrefix(name, "outcome") })
	fields, _ := json.Marshal(p) // it has only strings
	_ = json.Unmarshal(fields, &members)
	h := x.w.Header()
	h.Del("Content-Length")
	h.Set("Content-Type", formJSON)
	h.Set(operation.OutcomeHeader, string(p.Outcome))
	x.w.WriteHeader(status)
	enc := json.NewEncoder(x.w)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(members) // the client is gone if this fails
}

// heldReply passes a reply on, unless its status and outcome say that it is to be held back.
type heldReply struct {
	http.ResponseWriter
	holds func(status int, outcome futago.OperationOutcome) bool
	// keepsBody is false for a read, whose body may be large.
	keepsBody bool

	status int
	held   bool
	body   bytes.Buffer
}

// progress returns what the reply's headers say.
func (h *heldReply) progress() futago.Progress {
	return futago.Progress{Outcome: futago.OperationOutcome(h.Header().Get(operation.OutcomeHeader)), OutcomeURL: h.Header().Get(operation.URLHeader)}
}

func (h *heldReply) WriteHeader(status int) {
	h.status, h.held = status, h.holds(status, h.progress().Outcome)
	if !h.held {
		h.ResponseWriter.WriteHeader(status)
	}
}

func (h *heldReply) Write(data []byte) (int, error) {
	if h.status == 0 {
		h.WriteHeader(http.StatusOK)
	}
	switch {
	case !h.held:
		return h.ResponseWriter.Write(data)
	case h.keepsBody:
		return h.body.Write(data)
	}
	return io.Discard.Write(data)
}

// Unwrap serves [http.ResponseController].
func (h *heldReply) Unwrap() http.ResponseWriter { return h.ResponseWriter }

// nowhere is a response writer that has only headers.
type nowhere http.Header

func (n nowhere) Header() http.Header          { return http.Header(n) }
func (nowhere) Write(data []byte) (int, error) { return len(data), nil }
func (nowhere) WriteHeader(int)                {}
