package tickle

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/futago/futago/internal/host/atomicfile"
)

// Keep is for an address that moves with a disk. It tells the clients in a file there that this
// host has taken the address, and then keeps the file for the next host, until ctx ends. The
// address must be here. Whatever fails costs clients some time and nothing else.
func Keep(ctx context.Context, a netip.Addr, path string, log *slog.Logger) {
	k := keeper{addrs: []netip.Addr{a}, path: path, log: log.With("component", "tickle", "address", a)}
	known, err := k.read()
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		k.log.Warn("some clients will be slow to detect that their server has moved", "err", err)
	}
	k.tell(ctx, known)
	begun, second := time.Now(), false
	for tick := time.NewTicker(every); ; {
		k.renew()
		select {
		case <-ctx.Done():
			tick.Stop()
			return
		case <-tick.C:
		}
		if !second && time.Since(begun) >= again {
			second = true
			k.tell(ctx, known)
		}
	}
}

type keeper struct {
	addrs   []netip.Addr
	path    string
	log     *slog.Logger
	written []conn
	failed  bool // the last time
}

func (k *keeper) read() ([]conn, error) {
	b, err := os.ReadFile(k.path)
	if err != nil {
		return nil, err
	}
	var c Clients
	if err := json.Unmarshal(b, &c); err != nil {
		return nil, err
	}
	return c.of(k.addrs), nil
}

// renew writes the file when other clients are there than before.
func (k *keeper) renew() {
	open, err := sockets(k.addrs)
	var now []conn
	for _, s := range open {
		now = append(now, s.conn)
	}
	if err == nil && !k.failed && k.written != nil && len(now) == len(k.written) && len(without(now, k.written)) == 0 {
		return
	}
	if err == nil {
		var b []byte
		if b, err = json.Marshal(group(now)); err == nil {
			err = atomicfile.Write(k.path, b, 0o600)
		}
	}
	if err != nil && !k.failed {
		k.log.Warn("if the address moves, some clients will be slow to reconnect", "err", err)
	}
	k.failed, k.written = err != nil, append([]conn{}, now...)
}

// tell tickles clients, some at a time.
func (k *keeper) tell(ctx context.Context, clients []conn) {
	from := sender{}
	unsent := 0
	for some := range slices.Chunk(clients, batch) {
		for _, c := range some {
			if from.send(ctx, c) != nil {
				unsent++
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(pace):
		}
	}
	if err := from.close(); err != nil || len(clients) > 0 {
		k.log.Info("notified clients that the address has moved", "clients", len(clients), "unsent", unsent, "err", err)
	}
}
