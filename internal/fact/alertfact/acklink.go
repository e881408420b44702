package alertfact

import "github.com/futago/futago/internal/fact"

// What the page of an acknowledgement link says.
var (
	LinkName   = fact.Declare(fact.Kind{Code: "link-name", English: "Your name", Japanese: "お名前"})
	LinkButton = fact.Declare(fact.Kind{Code: "link-button", English: "Acknowledge", Japanese: "対応を引き受ける"})
	LinkTaken  = fact.Declare(fact.Kind{
		Code: "link-taken", Params: "owner",
		English:  "Acknowledged by {owner}.",
		Japanese: "{owner} が対応中です。",
	})
	LinkEnded = fact.Declare(fact.Kind{
		Code:     "link-ended",
		English:  "This alert has ended.",
		Japanese: "このアラートは終了しました。",
	})
	LinkInvalid = fact.Declare(fact.Kind{
		Code:     "link-invalid",
		English:  "This link has expired or is not valid. Sign in to the console instead.",
		Japanese: "このリンクは期限切れか、無効です。コンソールにサインインしてください。",
	})
	LinkFailed = fact.Declare(fact.Kind{
		Code:     "link-failed",
		English:  "The acknowledgement could not be confirmed. Open the link again.",
		Japanese: "引き受けを確認できませんでした。もう一度リンクを開いてください。",
	})
)
