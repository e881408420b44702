package controller

import (
	"github.com/futago/futago/internal/controller/peer"
	"github.com/futago/futago/internal/controller/tickle"
	"github.com/futago/futago/internal/host/controllerlink"
)

// handler answers the other controller.
type handler struct{ c *Controller }

var _ peer.Handler = handler{}

// State implements [peer.Handler].
func (h handler) State() peer.State {
	p := h.c.manager.last()
	return peer.State{
		Member: h.c.node.Member, Term: p.Term, Leader: p.Leader, Acting: p.Acting, Fit: p.Fit,
		Runs: h.c.manager.runs(h.c.timers.Hang), Ill: h.c.suspect(), Unchecked: h.c.unchecked(), Unanswered: h.c.unanswered(),
	}
}

// Died implements [peer.Handler].
func (h handler) Died(o peer.Obituary) {
	c := h.c
	if o.Member != c.node.Member.Peer() {
		return
	}
	err := c.manager.send(controllerlink.Message{Campaign: &controllerlink.Campaign{
		Term: o.Term, Leader: o.Member, Cause: o.Cause, Detail: o.Detail, Drill: o.Drill, Died: controllerlink.Now().Before(o.Ago), Instance: o.Instance,
	}})
	c.log.Info("the other manager is dead", "term", o.Term, "cause", string(o.Cause), "detail", o.Detail, "err", err)
}

// GiveWay implements [peer.Handler].
func (h handler) GiveWay(cl peer.Claim) peer.Way {
	w := peer.Way{Given: true, Term: h.c.manager.last().Term}
	if h.c.reign != nil {
		w.Given = h.c.reign.giveWay(cl.Term)
	}
	if w.Given {
		h.c.traps.leads(h.c.node.Member.Peer())
	}
	return w
}

// Clients implements [peer.Handler].
func (h handler) Clients(known tickle.Mark) tickle.Answer {
	if h.c.clients == nil {
		return tickle.Answer{}
	}
	return h.c.clients.Answer(known)
}
