package controller

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/futago/futago/internal/controller/local"
)

// localPatience bounds how long a request may take to come in.
const localPatience = 5 * time.Second

// serveLocal answers the operator of this host at a socket in the data directory,
// whether there is a manager or not.
func (c *Controller) serveLocal(ctx context.Context) error {
	path := c.dir.Path(local.SocketName)
	// This process has the spool's lock, so a socket that is there is a dead one's.
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	var lc net.ListenConfig
	ln, err := lc.Listen(ctx, "unix", path)
	if err == nil {
		err = os.Chmod(path, 0o600)
	}
	if err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+local.StatusPath, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(c.answer()) // the client sees a broken answer
	})
	mux.HandleFunc("POST "+local.ReportPath, c.takeReport)
	mux.HandleFunc("POST "+local.RestPath, func(w http.ResponseWriter, r *http.Request) {
		if err := c.rest(r.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		w.WriteHeader(http.StatusNoContent)
	})
	mux.HandleFunc("POST "+local.ResumePath, func(w http.ResponseWriter, _ *http.Request) {
		// The answer goes first: a controller whose host has joined anew ends by the other.
		c.looked(func() {
			w.WriteHeader(http.StatusNoContent)
			_ = http.NewResponseController(w).Flush() // else the client asks again
		})
	})
	srv := &http.Server{Handler: mux, ReadHeaderTimeout: localPatience}
	defer context.AfterFunc(ctx, func() { _ = srv.Close() })()
	if err := srv.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
