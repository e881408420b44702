package serve

import (
	"context"
	"net/url"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
)

type guestStatusReply struct {
	Guests []guest.Status `json:"guests"`
}

var guestsQuery = Query[guestStatusReply]{guest.MemberPath, "the status of guests"}

func (s *Host) answerGuests(ctx context.Context, params url.Values) (guestStatusReply, error) {
	l := s.Term()
	if l == nil {
		return guestStatusReply{}, s.notLeading()
	}
	list, err := l.Guests.Status(ctx, params.Get("guest"))
	return guestStatusReply{list}, err
}

func (s Failover) GuestStatus(ctx context.Context, name string) ([]guest.Status, error) {
	reply, err := guestsQuery.Ask(ctx, s.Host, url.Values{"guest": {name}}, s.answerGuests)
	return reply.Guests, err
}

func (s Failover) GuestReport(ctx context.Context, a futago.Agent, r guest.Report) (guest.Reply, error) {
	return s.ReportGuests(ctx, a, r)
}
