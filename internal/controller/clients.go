package controller

import (
	"context"
	"net"
	"strconv"

	"github.com/futago/futago/internal/controller/tickle"
)

// newTickler tells the clients of the addresses when they come here.
func (c *Controller) newTickler() *tickle.Tickler {
	o := tickle.Options{Holds: c.reign.holds, Port: everywhere(c.cfg.APIListen), Ask: func(ctx context.Context, known tickle.Mark) (tickle.Answer, error) {
		p := c.peer.Load()
		if p == nil {
			return tickle.Answer{}, errAlone
		}
		return p.Clients(ctx, known)
	}, Logger: c.log}
	for _, a := range c.cfg.Floating.Addresses {
		o.Addresses = append(o.Addresses, a.Addr())
	}
	return tickle.New(o)
}

// everywhere returns the port of a listener at all addresses of this host, 0 for others.
func everywhere(listen string) uint16 {
	host, port, err := net.SplitHostPort(listen)
	n, perr := strconv.ParseUint(port, 10, 16)
	if err != nil || perr != nil || host != "" && host != "::" {
		return 0
	}
	return uint16(n)
}
