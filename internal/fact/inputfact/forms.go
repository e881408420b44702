package inputfact

import "github.com/futago/futago/internal/fact"

// The refusals that a form shows at one of its fields, or with advice of its own.
var (
	VariableMissing = fact.Declare(fact.Kind{
		Code: "variable-missing", Params: "node variable option",
		English:        "node {node} has no variable {variable}",
		Advice:         "pass {option}",
		Japanese:       "ノード {node} に変数 {variable} がありません",
		JapaneseAdvice: "{option} を指定してください",
	})
	InUseThroughParent = fact.Declare(fact.Kind{
		Code: "in-use-through-parent", Params: "scope cause",
		English:        `scope "{scope}" is in use through its parent: {cause}`,
		Advice:         "move its nodes to another scope first, or use --force (with --dry-run to see its effects)",
		Japanese:       `スコープ "{scope}" は親スコープを通じて使われています: {cause}`,
		JapaneseAdvice: "先にノードを別のスコープに移すか、--force を使ってください（影響は --dry-run で確認できます）",
	})
	SecretRetargeted = fact.Declare(fact.Kind{
		Code: "secret-retargeted", Params: "field changed",
		English:        `{field}: the stored secret is kept only for the same target, and "{changed}" has changed`,
		Advice:         "send the secret itself",
		Japanese:       `{field}: "{changed}" が変わったため、保存済みのシークレットは引き継げません`,
		JapaneseAdvice: "シークレットを入力し直してください",
	})
	NoSTARTTLS = fact.Declare(fact.Kind{
		Code:           "no-starttls",
		English:        "the server does not offer STARTTLS",
		Advice:         "enable it there, or set the channel's security to none to send unencrypted",
		Japanese:       "サーバーが STARTTLS に対応していません",
		JapaneseAdvice: "サーバー側で有効にするか、暗号化せずに送る場合はチャネルの security を none にしてください",
	})
)
