package logs

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
)

// PeerPath is the route on the member link where managers exchange logs.
const PeerPath = "/peer/v1/logs"

const (
	peerTimeout = 20 * time.Second
	// listed is how many logs one reply names.
	listed = 5000
)

// cursor is how far a manager has followed the arrivals of its peer's process.
type cursor struct {
	Process string `json:"process"`
	Arrival uint64 `json:"arrival"`
}

// listing names the logs that have arrived after a cursor.
type listing struct {
	Names []string `json:"names"`
	Next  cursor   `json:"next"`
}

// request calls the other manager. On success the caller closes the response body.
func (s *Store) request(ctx context.Context, method string, query url.Values, size int64, body io.Reader) (*http.Response, error) {
	if s.o.Single() || s.o.Alone() {
		return nil, futago.Errorf(futago.CodeUnavailable, "manager %s does not answer", s.o.Env.Member.Peer())
	}
	req, err := http.NewRequestWithContext(ctx, method, "https://member"+PeerPath+"?"+query.Encode(), body)
	if err != nil {
		return nil, err
	}
	req.ContentLength = size
	res, err := s.o.Peer.Do(req)
	if err != nil {
		return nil, futago.Errorf(futago.CodeUnavailable, "manager %s does not answer", s.o.Env.Member.Peer()).Wrap(err)
	}
	if res.StatusCode == http.StatusOK {
		return res, nil
	}
	defer res.Body.Close()
	code := futago.CodeUnavailable
	if res.StatusCode == http.StatusNotFound {
		code = futago.CodeNotFound
	}
	return nil, futago.Errorf(code, "manager %s answers %s", s.o.Env.Member.Peer(), res.Status)
}

// share sends a stored log to the other manager. If that fails, the other one fetches it later.
func (s *Store) share(ctx context.Context, k key) {
	f, err := os.Open(s.disk.path(k))
	if err != nil {
		return
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	res, err := s.request(ctx, http.MethodPut, url.Values{"log": {k.String()}}, info.Size(), io.NopCloser(f))
	if err == nil {
		_ = res.Body.Close()
	}
}

// fetch copies a log from the other manager, also over a damaged one.
func (s *Store) fetch(ctx context.Context, k key) error {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	res, err := s.request(ctx, http.MethodGet, url.Values{"log": {k.String()}}, 0, http.NoBody)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if err := s.disk.remove(k); err != nil {
		return err
	}
	return s.store(ctx, k, res.ContentLength, copyOf(res.Body, res.ContentLength))
}

// catchUp fetches the logs that have arrived at the other manager since a cursor, and advances it.
func (s *Store) catchUp(ctx context.Context, seen *cursor) error {
	for {
		l, err := s.list(ctx, *seen)
		if err != nil {
			return err
		}
		for _, name := range l.Names {
			k, valid := parseKey(name)
			if !valid || s.disk.has(k) || s.disk.deleted(k) {
				continue
			}
			if err := s.fetch(ctx, k); err != nil && futago.CodeOf(err) != futago.CodeNotFound {
				return err
			}
		}
		*seen = l.Next
		if len(l.Names) < listed {
			return nil
		}
	}
}

func (s *Store) list(ctx context.Context, after cursor) (l listing, _ error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	query := url.Values{"process": {after.Process}, "after": {strconv.FormatUint(after.Arrival, 10)}}
	res, err := s.request(ctx, http.MethodGet, query, 0, http.NoBody)
	if err != nil {
		return l, err
	}
	defer res.Body.Close()
	err = json.NewDecoder(io.LimitReader(res.Body, runlog.MaxBytes)).Decode(&l)
	return l, err
}

// ServePut stores a log that the other manager sends.
func (s *Store) ServePut(w http.ResponseWriter, r *http.Request) {
	k, valid := parseKey(r.URL.Query().Get("log"))
	if !valid || s.store(r.Context(), k, r.ContentLength, copyOf(r.Body, r.ContentLength)) != nil {
		w.WriteHeader(http.StatusConflict)
	}
}

// ServeGet returns one log, or a listing if the request names none.
func (s *Store) ServeGet(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	if !q.Has("log") {
		after, _ := strconv.ParseUint(q.Get("after"), 10, 64)                   // zero lists all
		_ = json.NewEncoder(w).Encode(s.after(cursor{q.Get("process"), after})) // the peer detects a truncated response
		return
	}
	k, valid := parseKey(q.Get("log"))
	if !valid {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	f, err := s.disk.open(k)
	if err != nil { // a damaged copy is of no use either
		w.WriteHeader(http.StatusNotFound)
		return
	}
	defer f.Close()
	http.ServeContent(w, r, "", time.Time{}, f)
}

func (s *Store) after(c cursor) listing {
	if c.Process != s.process {
		c = cursor{Process: s.process}
	}
	l := listing{Next: c}
	for _, log := range s.disk.since(c.Arrival, listed) {
		l.Names = append(l.Names, log.String())
		l.Next.Arrival = log.arrival
	}
	return l
}
