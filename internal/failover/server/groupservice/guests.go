package groupservice

import (
	"context"
	"net/url"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
)

type guestStatusReply struct {
	Guests []guest.Status `json:"guests"`
}

var guestsQuery = serve.Query[guestStatusReply]{Path: guest.MemberPath, What: "the status of guests"}

func (s Service) answerGuests(ctx context.Context, params url.Values) (guestStatusReply, error) {
	l := s.Term()
	if l == nil {
		return guestStatusReply{}, s.NotLeading()
	}
	list, err := l.Guests.Status(ctx, params.Get("guest"))
	return guestStatusReply{list}, err
}

func (s Service) GuestStatus(ctx context.Context, name string) ([]guest.Status, error) {
	reply, err := guestsQuery.Ask(ctx, s.Host, url.Values{"guest": {name}}, s.answerGuests)
	return reply.Guests, err
}

func (s Service) GuestReport(ctx context.Context, a futago.Agent, r guest.Report) (guest.Reply, error) {
	return s.ReportGuests(ctx, a, r)
}
