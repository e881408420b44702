package transfer

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/futago"
)

// PeerPath is the route on the member link where managers exchange parts.
const PeerPath = "/peer/v1/transfers"

const (
	partTimeout = 30 * time.Second
	listTimeout = 10 * time.Second
)

func partQuery(run, part string) string {
	return "?run=" + url.QueryEscape(run) + "&part=" + url.QueryEscape(part)
}

// request calls the other manager. On success the caller closes the response body.
func (s *Store) request(ctx context.Context, method, query string, size int64, body io.Reader) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, "https://member"+PeerPath+query, body)
	if err != nil {
		return nil, err
	}
	req.ContentLength = size
	res, err := s.peer.Do(req)
	if err != nil {
		return nil, futago.Errorf(futago.CodeUnavailable, "manager %s does not answer: %s", s.env.Member.Peer(), s.describe(err))
	}
	if res.StatusCode == http.StatusOK {
		return res, nil
	}
	defer res.Body.Close()
	var e link.Error
	if err := json.NewDecoder(io.LimitReader(res.Body, 1<<16)).Decode(&e); err != nil {
		return nil, futago.Errorf(futago.CodeUnavailable, "manager %s answers %s", s.env.Member.Peer(), res.Status)
	}
	return nil, fmt.Errorf("manager %s: %w", s.env.Member.Peer(), e.Err())
}

// Replicate sends a stored part to the other manager.
func (s *Store) Replicate(ctx context.Context, run, part string, size, total int64) error {
	f, err := s.Open(run, part)
	if err != nil {
		return err
	}
	defer f.Close()
	ctx, cancel := context.WithTimeout(ctx, partTimeout)
	defer cancel()
	res, err := s.request(ctx, http.MethodPut, fmt.Sprintf("%s&whole=%d", partQuery(run, part), total), size, io.NopCloser(f))
	if err != nil {
		return err
	}
	return res.Body.Close()
}

// Fetch copies a part from the other manager.
func (s *Store) Fetch(ctx context.Context, run, part string) error {
	ctx, cancel := context.WithTimeout(ctx, partTimeout)
	defer cancel()
	res, err := s.request(ctx, http.MethodGet, partQuery(run, part), 0, http.NoBody)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	return s.Put(run, part, res.ContentLength, res.ContentLength, res.Body)
}

// ServePut stores a part that the other manager sends.
func (s *Store) ServePut(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	total, err := strconv.ParseInt(q.Get("whole"), 10, 64)
	if err == nil {
		err = s.Put(q.Get("run"), q.Get("part"), r.ContentLength, total, r.Body)
	}
	if err != nil {
		writeError(w, err)
	}
}

// ServeGet returns one part, or lists all parts if the request names no run.
func (s *Store) ServeGet(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	if !q.Has("run") {
		all, err := s.Parts()
		if err != nil {
			writeError(w, err)
			return
		}
		_ = json.NewEncoder(w).Encode(all) // the peer detects a truncated response
		return
	}
	f, err := s.Open(q.Get("run"), q.Get("part"))
	if err != nil {
		writeError(w, err)
		return
	}
	defer f.Close()
	http.ServeContent(w, r, "", time.Time{}, f)
}

func writeError(w http.ResponseWriter, err error) {
	w.WriteHeader(http.StatusConflict)
	_ = json.NewEncoder(w).Encode(link.ErrorOf(err)) // the peer detects a truncated response
}
