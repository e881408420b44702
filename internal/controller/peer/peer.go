package peer

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/controller/tickle"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/beat"
)

// The requests' paths.
const (
	statePath    = "/controller/v1/state"
	obituaryPath = "/controller/v1/obituary"
	claimPath    = "/controller/v1/claim"
	clientsPath  = "/controller/v1/clients"
)

// maxBody has room for a full list of clients.
const maxBody = 1 << 20

// Options of a Peer.
type Options struct {
	// Member is the other manager.
	Member futago.MemberID
	// Addresses of its controller (host:port), one for each network.
	Addresses []string
	Link      *link.Link
	// Interval between two looks at each path, and the longest wait for an answer.
	Interval time.Duration
	// OnState is called with each state that came in, never concurrently. May be nil.
	OnState func(State)
}

// Peer is the other controller. Its methods are safe for concurrent use; Run is
// called once.
type Peer struct {
	o     Options
	paths []*path

	mu     sync.Mutex // guards what follows
	state  State
	at     time.Time
	inform sync.Mutex // held while OnState runs; taken before mu
}

// path is one way to the other controller.
type path struct {
	client *http.Client

	mu sync.Mutex // guards st
	st futago.PathStatus
}

// New returns a Peer. Nothing is sent before Run or one of the other methods.
func New(o Options) *Peer {
	p := &Peer{o: o}
	for _, a := range o.Addresses {
		p.paths = append(p.paths, &path{client: o.Link.ClientAt(o.Member, a), st: futago.PathStatus{Address: a}})
	}
	return p
}

// Run looks at each path until ctx ends.
func (p *Peer) Run(ctx context.Context) {
	var wg sync.WaitGroup
	for _, w := range p.paths {
		wg.Go(func() {
			defer w.client.CloseIdleConnections()
			for {
				next := beat.After(p.o.Interval)
				p.look(ctx, w)
				select {
				case <-ctx.Done():
					return
				case <-next:
				}
			}
		})
	}
	wg.Wait()
}

// look asks for the state over one path.
func (p *Peer) look(ctx context.Context, w *path) {
	var s State
	if err := p.call(ctx, w, http.MethodGet, statePath, nil, &s); err != nil {
		return
	}
	p.inform.Lock()
	defer p.inform.Unlock()
	p.mu.Lock()
	p.state, p.at = s, time.Now()
	p.mu.Unlock()
	if p.o.OnState != nil {
		p.o.OnState(s)
	}
}

// State returns the last state that came in, if it is not older than three looks.
func (p *Peer) State() (s State, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state, !p.at.IsZero() && time.Since(p.at) < 3*p.o.Interval
}

// Paths returns the state of each path.
func (p *Peer) Paths() (out []futago.PathStatus) {
	for _, w := range p.paths {
		w.mu.Lock()
		out = append(out, w.st)
		w.mu.Unlock()
	}
	return out
}

// Tell sends an obituary and returns once one path has delivered it.
func (p *Peer) Tell(ctx context.Context, o Obituary) error {
	return p.all(ctx, obituaryPath, o, func() any { return &struct{}{} }, func(any) {})
}

// Claim asks the other host to give way for the leader of term.
func (p *Peer) Claim(ctx context.Context, term uint64) (way Way, err error) {
	err = p.all(ctx, claimPath, Claim{Term: term}, func() any { return &Way{} }, func(v any) { way = *v.(*Way) })
	return way, err
}

// Clients asks who is connected to the floating addresses on the other host, and is not
// known yet.
func (p *Peer) Clients(ctx context.Context, known tickle.Mark) (a tickle.Answer, err error) {
	err = p.all(ctx, clientsPath, known, func() any { return &tickle.Answer{} }, func(v any) { a = *v.(*tickle.Answer) })
	return a, err
}

// all sends a request on every path and takes the first answer. The others go on
// until their own time-out, for a slow path may be the only one that delivers.
func (p *Peer) all(ctx context.Context, path string, body any, answer func() any, take func(any)) error {
	b, err := json.Marshal(body)
	if err != nil {
		return err
	}
	type result struct {
		v   any
		err error
	}
	results := make(chan result, len(p.paths))
	for _, w := range p.paths {
		go func() { // ends within Interval
			v := answer()
			results <- result{v, p.call(context.WithoutCancel(ctx), w, http.MethodPost, path, b, v)}
		}()
	}
	var errs []error
	for range p.paths {
		select {
		case r := <-results:
			if r.err == nil {
				take(r.v)
				return nil
			}
			errs = append(errs, r.err)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return futago.Errorf(futago.CodeUnavailable, "the controller of manager %s does not answer on any path", p.o.Member).Wrap(errors.Join(errs...))
}

// call makes one request over one path and notes how it went.
func (p *Peer) call(ctx context.Context, w *path, method, path string, body []byte, out any) error {
	ctx, cancel := context.WithTimeout(ctx, p.o.Interval)
	defer cancel()
	start := time.Now()
	err := request(ctx, w.client, method, path, body, out)
	if errors.Is(err, context.Canceled) {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if up := err == nil; up != w.st.Up || w.st.Since.IsZero() {
		w.st.Up, w.st.Since = up, time.Now().UTC()
	}
	if err != nil {
		w.st.Problem = err.Error()
		return err
	}
	w.st.RoundTrip, w.st.Problem = futago.Duration(time.Since(start)), ""
	return nil
}

func request(ctx context.Context, c *http.Client, method, path string, body []byte, out any) error {
	req, err := http.NewRequestWithContext(ctx, method, "https://controller"+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	// Every request may be repeated, and is when a kept connection turns out dead.
	req.Header["Idempotency-Key"] = []string{}
	res, err := c.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(io.LimitReader(res.Body, maxBody))
	if err != nil {
		return err
	}
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("it answered %s: %s", res.Status, bytes.TrimSpace(b))
	}
	return json.Unmarshal(b, out)
}

// Serve answers the other controller until ctx ends.
func Serve(ctx context.Context, l *link.Link, h Handler) error {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+statePath, func(w http.ResponseWriter, _ *http.Request) { write(w, h.State()) })
	mux.HandleFunc("POST "+obituaryPath, func(w http.ResponseWriter, r *http.Request) {
		var o Obituary
		if !read(w, r, &o) {
			return
		}
		h.Died(o)
		write(w, struct{}{})
	})
	mux.HandleFunc("POST "+claimPath, func(w http.ResponseWriter, r *http.Request) {
		var c Claim
		if !read(w, r, &c) {
			return
		}
		write(w, h.GiveWay(c))
	})
	mux.HandleFunc("POST "+clientsPath, func(w http.ResponseWriter, r *http.Request) {
		var known tickle.Mark
		if !read(w, r, &known) {
			return
		}
		write(w, h.Clients(known))
	})
	return l.ServeHTTP(ctx, mux)
}

func read(w http.ResponseWriter, r *http.Request, v any) bool {
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBody)).Decode(v); err != nil {
		http.Error(w, "this is not a message of a controller", http.StatusBadRequest)
		return false
	}
	return true
}

func write(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v) // the other end sees a broken answer as none
}

// Up reports whether any path works.
func (p *Peer) Up() bool {
	return slices.ContainsFunc(p.Paths(), func(s futago.PathStatus) bool { return s.Up })
}
