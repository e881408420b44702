package link

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/futago/futago/internal/futago"
)

// SetFurther names hosts under which a member is reached over other networks, at the
// same port as at its own address. A host that it has there already counts once.
func (d *Dialer) SetFurther(m futago.MemberID, hosts []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.further[m] = hosts
}

// addresses are all ways to a member, its own address first.
func (d *Dialer) addresses(m futago.MemberID) ([]string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	own, ok := d.addrs[m]
	if !ok {
		return nil, futago.Errorf(futago.CodeUnavailable, "member %s has not joined", m)
	}
	list := []string{own}
	host, port, err := net.SplitHostPort(own)
	if err != nil {
		return list, nil //nolint:nilerr // dialling it says what is wrong
	}
	for _, h := range d.further[m] {
		if h != host {
			list = append(list, net.JoinHostPort(h, port))
		}
	}
	return list, nil
}

// Paths is the number of ways to a member.
func (d *Dialer) Paths(m futago.MemberID) int {
	list, _ := d.addresses(m) // none: it has not joined
	return len(list)
}

// DialPath connects to a member over one of the ways, from 0.
func (d *Dialer) DialPath(ctx context.Context, m futago.MemberID, path int, proto string) (net.Conn, error) {
	list, err := d.addresses(m)
	if err != nil {
		return nil, err
	}
	return d.DialAt(ctx, m, list[path%len(list)], proto)
}

// nextPath is how long a way may take before the next one is tried as well: longer than
// a handshake between two well hosts.
const nextPath = 50 * time.Millisecond

// Dial connects to a member with the given protocol, over the first way that answers.
func (d *Dialer) Dial(ctx context.Context, m futago.MemberID, proto string) (net.Conn, error) {
	list, err := d.addresses(m)
	if err != nil {
		return nil, err
	}
	if len(list) == 1 {
		return d.DialAt(ctx, m, list[0], proto)
	}
	type result struct {
		c   net.Conn
		err error
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan result)
	for i, addr := range list {
		go func() { // ends with ctx
			select {
			case <-time.After(time.Duration(i) * nextPath):
			case <-ctx.Done():
				return
			}
			c, err := d.DialAt(ctx, m, addr, proto)
			select {
			case results <- result{c, err}:
			case <-ctx.Done():
				if err == nil {
					_ = c.Close() // another way was faster
				}
			}
		}()
	}
	var errs []error
	for range list {
		select {
		case r := <-results:
			if r.err == nil {
				return r.c, nil
			}
			errs = append(errs, r.err)
		case <-ctx.Done():
			return nil, errors.Join(append(errs, ctx.Err())...)
		}
	}
	return nil, errors.Join(errs...)
}
