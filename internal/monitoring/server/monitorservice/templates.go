package monitorservice

import (
	"context"

	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/site/service"
)

func (s Service) UseTemplate(ctx context.Context, a service.Actor, in templates.TemplateIntent) (templates.TemplateOutcome, error) {
	e, err := s.Editor(a)
	if err != nil {
		return templates.TemplateOutcome{}, err
	}
	return e.UseTemplate(ctx, in)
}

func (s Service) UpdateTemplate(ctx context.Context, a service.Actor, in templates.TemplateUpdate) (templates.UpdateOutcome, error) {
	e, err := s.Editor(a)
	if err != nil {
		return templates.UpdateOutcome{}, err
	}
	return e.UpdateTemplate(ctx, in)
}

func (s Service) TemplateOwners(ctx context.Context) (templates.Survey, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return templates.Survey{}, err
	}
	return catalog.Survey(ctx, replica)
}
