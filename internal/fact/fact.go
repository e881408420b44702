// Package fact declares the statements that Futago's own code decides on, and renders them.
//
// A [Kind] is declared once, with its code, its English text, its advice and its Japanese. Code
// passes a [futago.Fact] around and asks for its kind. Only the edge makes a sentence of it, and
// nothing reads that sentence back. The packages below this one declare the kinds of each subject.
package fact

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Kind declares the facts of one code.
//
// In its texts, {name} stands for an argument, or for the facts of that name, joined by commas.
// {;name} joins them as separate statements, and {@name} names the member whose ID is the argument.
// A passage in [brackets] is left out if a value in it is empty.
type Kind struct {
	// Code and Params are released: programs read them. Params names the values of [Kind.New],
	// separated by spaces. The one called "cause" becomes [futago.Fact.Cause].
	Code, Params string
	// English is the statement, in lower case and without a full stop. Advice says what to do, if anything.
	English, Advice          string
	Japanese, JapaneseAdvice string
	// Brief, if set, replaces the statement in the subject of a message, which names the node and the item itself.
	Brief, JapaneseBrief string
	// See, if set, is the command that shows more. It follows the statement, except on a page.
	See string
}

// kinds is written only by package initialisers.
var kinds = map[string]*Kind{}

// Declare registers a kind. Call it to initialise a package-level variable.
func Declare(k Kind) *Kind {
	if kinds[k.Code] != nil {
		panic("fact " + k.Code + " is declared twice")
	}
	kinds[k.Code] = &k
	return &k
}

// Kinds returns the kinds that this program knows, sorted by code.
func Kinds() []*Kind {
	return slices.SortedFunc(maps.Values(kinds), func(a, b *Kind) int { return strings.Compare(a.Code, b.Code) })
}

const causeParam = "cause"

// New makes a fact from one value for each of the kind's Params. A value is a *futago.Fact, a
// slice of them, or else an argument, which is printed as by [fmt.Sprint] and cut at [MaxArg]. A time has [TimeLayout].
func (k *Kind) New(values ...any) *futago.Fact {
	f := &futago.Fact{Code: k.Code}
	for i, name := range strings.Fields(k.Params) {
		if i == len(values) {
			break
		}
		switch v := values[i].(type) {
		case nil:
		case *futago.Fact:
			if name == causeParam {
				f.Cause = v
			} else {
				setParts(f, name, []*futago.Fact{v})
			}
		case []*futago.Fact:
			setParts(f, name, v)
		case time.Time:
			setTime(f, name, v)
		default:
			setArg(f, name, fmt.Sprint(v))
		}
	}
	return f
}

// With returns a copy of a fact that has one more part.
func With(f *futago.Fact, name string, part *futago.Fact) *futago.Fact {
	extended := *f
	extended.Parts = maps.Clone(f.Parts)
	setParts(&extended, name, []*futago.Fact{part})
	return &extended
}

func setArg(f *futago.Fact, name, value string) {
	if value == "" {
		return
	}
	if f.Args == nil {
		f.Args = map[string]string{}
	}
	f.Args[name] = clip(value, MaxArg)
}

func setParts(f *futago.Fact, name string, parts []*futago.Fact) {
	parts = slices.DeleteFunc(slices.Clone(parts), func(part *futago.Fact) bool { return part == nil })
	if len(parts) == 0 {
		return
	}
	if f.Parts == nil {
		f.Parts = map[string][]*futago.Fact{}
	}
	f.Parts[name] = parts
}

// asWritten is the argument that holds the sentence of a fact from an earlier release.
const asWritten = "as_written"

// Recorded is [Kind.New] for a decoder that has recognised the kind in an earlier release's
// text. The fact keeps that text in every language, so it needs only the leading values that programs read.
func (k *Kind) Recorded(text string, values ...any) *futago.Fact {
	f := k.New(values...)
	setArg(f, asWritten, text)
	return f
}

// Error makes an error whose message and action are a new fact's statement and advice.
func (k *Kind) Error(code futago.Code, values ...any) *futago.Error {
	f := k.New(values...)
	return &futago.Error{Code: code, Message: Statement(f), Action: Advice(f), Fact: f}
}

// Is reports whether a fact, which may be nil, is of one of the kinds.
func Is(f *futago.Fact, of ...*Kind) bool {
	return f != nil && slices.ContainsFunc(of, func(k *Kind) bool { return k.Code == f.Code })
}

// Find returns the first fact of one of the kinds among f, its causes and its parts, or nil.
func Find(f *futago.Fact, of ...*Kind) *futago.Fact {
	if found := FindAll(f, of...); len(found) > 0 {
		return found[0]
	}
	return nil
}

// FindAll returns every fact of one of the kinds among f, its causes and its parts.
func FindAll(f *futago.Fact, of ...*Kind) (found []*futago.Fact) {
	if f == nil {
		return nil
	}
	if Is(f, of...) {
		found = append(found, f)
	}
	found = append(found, FindAll(f.Cause, of...)...)
	for _, name := range slices.Sorted(maps.Keys(f.Parts)) {
		for _, part := range f.Parts[name] {
			found = append(found, FindAll(part, of...)...)
		}
	}
	return found
}

// Arg returns an argument of a fact, which may be nil.
func Arg(f *futago.Fact, name string) string {
	if f == nil {
		return ""
	}
	return f.Args[name]
}

// Part returns the first part of a name, or nil.
func Part(f *futago.Fact, name string) *futago.Fact {
	if f == nil || len(f.Parts[name]) == 0 {
		return nil
	}
	return f.Parts[name][0]
}

// Edit returns a deep copy of a fact, after calling change for the copy of each fact in it.
func Edit(f *futago.Fact, change func(*futago.Fact)) *futago.Fact {
	if f == nil {
		return nil
	}
	edited := &futago.Fact{Code: f.Code, Args: maps.Clone(f.Args), Cause: Edit(f.Cause, change)}
	for name, parts := range f.Parts {
		copies := make([]*futago.Fact, len(parts))
		for i, part := range parts {
			copies[i] = Edit(part, change)
		}
		setParts(edited, name, copies)
	}
	change(edited)
	return edited
}

// EditArgs returns a copy of a fact in which change has replaced every argument, at any depth.
func EditArgs(f *futago.Fact, change func(string) string) *futago.Fact {
	return Edit(f, func(f *futago.Fact) {
		for name, value := range f.Args {
			f.Args[name] = change(value)
		}
	})
}

// The kinds that carry text without a fact of its own, or join other facts.
var (
	sentence = Declare(Kind{Code: "sentence", Params: "text", English: "{text}", Japanese: "{text}"})
	output   = Declare(Kind{Code: "output", Params: "text", English: "{text}", Japanese: "{text}"})
	all      = Declare(Kind{Code: "all", Params: "items", English: "{;items}", Japanese: "{;items}"})
	// Failure is an error that has no fact of its own.
	Failure = Declare(Kind{Code: "error", Params: "cause action", English: "{cause}[; {action}]", Japanese: "{cause}[。{action}]"})
)

// Sentence carries one of Futago's own texts that has no fact, such as an error or the result of
// a built-in check. It is translated clause by clause. It returns nil for "".
func Sentence(text string) *futago.Fact {
	if text == "" {
		return nil
	}
	return sentence.New(text)
}

// Output carries the text of a user, a plugin or a script, which is never translated. It returns nil for "".
func Output(text string) *futago.Fact {
	if text == "" {
		return nil
	}
	return output.New(text)
}

// All joins statements, and skips nil ones. A single one stands for itself, and none give nil.
func All(list ...*futago.Fact) *futago.Fact {
	f := all.New(list)
	if len(f.Parts["items"]) < 2 {
		return Part(f, "items")
	}
	return f
}

// Of returns what an error says: its own fact if that covers the whole text, or else a [Failure].
// It returns nil for nil.
func Of(err error) *futago.Fact {
	if err == nil {
		return nil
	}
	e, coded := errors.AsType[*futago.Error](err)
	if !coded {
		return Failure.New(Sentence(err.Error()), nil)
	}
	wrapped := e.Err != nil || e.Error() != err.Error()
	if e.Fact != nil && !wrapped {
		return e.Fact
	}
	message, last := strings.CutSuffix(err.Error(), "; "+e.Action)
	if !last {
		return Failure.New(Sentence(message), nil)
	}
	return Failure.New(Sentence(message), Sentence(e.Action))
}

// InError returns the fact of the first [futago.Error] in an error's chain, or nil.
func InError(err error) *futago.Fact {
	if e, coded := errors.AsType[*futago.Error](err); coded {
		return e.Fact
	}
	return nil
}
