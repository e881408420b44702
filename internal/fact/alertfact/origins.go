package alertfact

import "github.com/futago/futago/internal/fact"

// The facts of the alert sender-ignored.
var (
	SendersIgnored = fact.Declare(fact.Kind{
		Code: "senders-ignored", Params: "senders prefix",
		English:        "events from {senders} have started no job and ended no alert, because no node has that address",
		Advice:         "if you trust a sender, give its address to a node, or run futago settings accept {prefix}",
		Japanese:       "{senders} からのイベントは、どのノードのアドレスでもないため、ジョブの開始にもアラートの終了にも使われませんでした",
		JapaneseAdvice: "信頼できる送信元であれば、そのアドレスをノードに登録するか、futago settings accept {prefix} を実行してください",
	})
	SendersAccepted = fact.Declare(fact.Kind{
		Code:     "senders-accepted",
		English:  "each ignored sender is accepted now",
		Japanese: "無視されていた送信元はすべて承認されました",
	})
)
