// Package inputfact declares the facts about mistakes in a request.
package inputfact

import (
	"fmt"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
)

// Mistakes in a request.
var (
	NotOneOf = fact.Declare(fact.Kind{
		Code: "not-one-of", Params: "value choices",
		English:  "{value} is not one of {choices}",
		Japanese: "{value} は使えません。{choices} のいずれかにしてください",
	})
	NeedsCondition = fact.Declare(fact.Kind{
		Code:     "needs-condition",
		English:  "needs a condition; pattern \"^\" matches every event",
		Japanese: "条件が必要です。pattern \"^\" はすべてのイベントに一致します",
	})
	InField = fact.Declare(fact.Kind{
		Code: "in-field", Params: "field cause",
		English:  "{field}: {cause}",
		Japanese: "{field}: {cause}",
	})
	WrongFields = fact.Declare(fact.Kind{
		Code: "wrong-fields", Params: "fields",
		English:        "{;fields}",
		Advice:         "correct the request; /openapi.yaml describes it",
		Japanese:       "{;fields}",
		JapaneseAdvice: "リクエストを修正してください。形式は /openapi.yaml にあります",
	})
)

// Unlisted is the error of a field whose value is not one of its choices.
func Unlisted[T ~string](field, value string, choices []T) error {
	names := make([]string, len(choices))
	for i, choice := range choices {
		names[i] = string(choice)
	}
	return InField.Error(futago.CodeInvalid, field, NotOneOf.New(fmt.Sprintf("%.64q", value), strings.Join(names, ", ")))
}

// A mistake in a display.
var (
	BadOrigins = fact.Declare(fact.Kind{
		Code: "bad-origins", Params: "limit",
		English:  "embed_in: takes up to {limit} origins without a path, such as https://intranet.example.com",
		Japanese: "embed_in: https://intranet.example.com のようなパスのないオリジンを {limit} 個まで指定できます",
	})
)

// Monitors that several nodes share.
var (
	SharedMonitor = fact.Declare(fact.Kind{
		Code: "shared-monitor", Params: "count nodes",
		English:  "This monitor checks {count} nodes, and a change applies to all of them: {nodes}. To change the address or URL of one, edit that node.",
		Japanese: "この監視は {count} ノードが対象で、変更はすべてに適用されます: {nodes}。1 つのノードのアドレスや URL は、そのノードを編集して変更してください。",
	})
	VariableUnused = fact.Declare(fact.Kind{
		Code: "variable-unused", Params: "monitor variable",
		English:        "monitor {monitor} no longer uses {variable}, so it would not check this node's value",
		Advice:         "put the variable back in that monitor",
		Japanese:       "監視 {monitor} は {variable} を使わなくなっているため、このノードの値はチェックされません",
		JapaneseAdvice: "その監視に変数を戻してください",
	})
)

// A list in the API of Prometheus or Alertmanager, which has no pages.
var (
	ListTooLong = fact.Declare(fact.Kind{
		Code: "list-too-long", Params: "limit",
		English:  "the list has more than {limit} entries",
		Japanese: "一覧が {limit} 件を超えています",
	})
)
