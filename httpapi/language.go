package httpapi

import (
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/fact/japanese"
	"github.com/futago/futago/internal/futago"
)

// inLanguage returns the problem with its sentences in the language that an Accept-Language header asks for.
func (p *Problem) inLanguage(acceptLanguage string, setHeader func(name, value string)) *Problem {
	if japanese.Choose(acceptLanguage) != "ja" {
		return p
	}
	setHeader("Content-Language", "ja")
	translated := *p
	translated.Detail = japanese.Sentence(p.Detail)
	translated.Action = japanese.Sentence(p.Action)
	if fact.Known(p.Fact) {
		place, ends := strings.CutSuffix(p.Detail, fact.Statement(p.Fact))
		if ends {
			translated.Detail = placeInJapanese(place) + japanese.Language.Statement(p.Fact)
		}
	}
	if fact.Known(p.Fact) && p.Action == fact.Advice(p.Fact) {
		translated.Action = japanese.Language.Advice(p.Fact)
	}
	translated.Errors = slices.Clone(p.Errors)
	for i, e := range p.Errors {
		translated.Errors[i].Message = japanese.Language.Text(inputfact.Violation(e.Message))
	}
	translated.Fields = slices.Clone(p.Fields)
	for i, e := range p.Fields {
		translated.Fields[i].Message = japanese.Sentence(e.Message)
	}
	return &translated
}

// translateProblem is the [huma.Transformer] that applies [Problem.inLanguage].
func translateProblem(ctx huma.Context, _ string, v any) (any, error) {
	if p, ok := v.(*Problem); ok {
		return p.withFields().inLanguage(ctx.Header("Accept-Language"), ctx.SetHeader), nil
	}
	return v, nil
}

// wrongFields returns the fact of a request that violates its schema.
func wrongFields(list ...FieldError) *futago.Fact {
	fields := make([]*futago.Fact, len(list))
	for i, e := range list {
		fields[i] = inputfact.InField.New(e.Field, inputfact.Violation(e.Message))
	}
	return inputfact.WrongFields.New(fields)
}

// placeInJapanese translates what the wrappers of an error have put before it: an object, and the start of a field's path.
func placeInJapanese(place string) string {
	end := strings.LastIndex(place, ": ")
	if end < 0 {
		return place
	}
	return japanese.Sentence(place[:end]) + place[end:]
}
