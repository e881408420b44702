// Package alertfact declares the messages of alerts: what the alert engine adds, and what the
// built-in alerts and monitors report. Those of groups are in package groupfact.
package alertfact

import "github.com/futago/futago/internal/fact"

// What the engine says about an alert.
var (
	// Line is a line of an alert's history.
	Line = fact.Declare(fact.Kind{
		Code: "history-line", Params: "state cause",
		English:  "{state}: {cause}",
		Japanese: "{state}: {cause}",
	})
	HealthyButFlapping = fact.Declare(fact.Kind{
		Code: "healthy-but-flapping", Params: "cause",
		English:  "healthy, but flapping: {cause}",
		Japanese: "正常ですが、状態が不安定です: {cause}",
	})
	Settled = fact.Declare(fact.Kind{
		Code: "settled", Params: "quiet",
		English:  "healthy for {quiet} after flapping",
		Japanese: "不安定な状態の後、{quiet} の間正常でした",
	})
	Expired = fact.Declare(fact.Kind{
		Code:     "expired",
		English:  "expired: no further occurrence was reported",
		Japanese: "期限切れ: その後の発生は報告されていません",
		Brief:    "no further occurrence was reported", JapaneseBrief: "その後の発生は報告されていません",
	})
	Cleared = fact.Declare(fact.Kind{
		Code: "cleared", Params: "cause",
		English:  "cleared: {cause}",
		Japanese: "解消しました: {cause}",
		Brief:    "the problem has cleared", JapaneseBrief: "問題は解消しました",
	})
	ClosedByHand = fact.Declare(fact.Kind{
		Code:     "closed-by-hand",
		English:  "closed by hand; no recovery was observed",
		Japanese: "手動で終了しました。復旧は確認されていません",
	})
	NodeRemoved = fact.Declare(fact.Kind{
		Code:     "node-removed",
		English:  "the node was removed",
		Japanese: "ノードが削除されました",
	})
	FailedAgain = fact.Declare(fact.Kind{
		Code: "failed-again", Params: "alert cause",
		English:  "it has since failed again, as alert {alert}[; before that: {cause}]",
		Japanese: "その後、アラート {alert} として再発しています[。再発前: {cause}]",
	})
	Unnotified = fact.Declare(fact.Kind{
		Code: "unnotified-occurrences", Params: "cause count alert",
		English:  "{cause}; earlier occurrences without a notification: {count}, see futago alert why {alert}",
		Japanese: "{cause}。通知していない以前の発生: {count} 件。futago alert why {alert} で確認してください",
	})
	Overflow = fact.Declare(fact.Kind{
		Code: "too-many-alerts", Params: "count source most",
		English:  "{count} alerts are open, so the least important are dropped; {source} has the most, {most}",
		Japanese: "未解決のアラートが {count} 件あるため、重要度の低いものから破棄します。最も多いのは {source} の {most} 件です",
	})
	Displaced = fact.Declare(fact.Kind{
		Code:     "alert-displaced",
		English:  "a more important alert took its place at the limit; no recovery was observed",
		Japanese: "上限に達したため、より重要なアラートに置き換えられました。復旧は確認されていません",
	})
	Test = fact.Declare(fact.Kind{
		Code:     "channel-test",
		English:  "This is a test of the channel. Nothing is wrong.",
		Japanese: "通知チャネルのテストです。異常はありません。",
	})
	TemplateFailed = fact.Declare(fact.Kind{
		Code: "template-failed", Params: "error",
		English:  "The channel's template failed: {error}",
		Japanese: "チャネルのテンプレートを処理できませんでした: {error}",
	})
)

// What the engine says about a channel.
var (
	ChannelFailing = fact.Declare(fact.Kind{
		Code: "channel-failing", Params: "channel cause",
		English:  "channel {channel} cannot deliver: {cause}",
		Japanese: "チャネル {channel} で送信できません: {cause}",
	})
	MessagesStuck = fact.Declare(fact.Kind{
		Code: "messages-stuck", Params: "channel count alert cause",
		English:  "channel {channel} delivers, but its receiver does not take some messages ({count}); the oldest is about alert {alert}: {cause}",
		Japanese: "チャネル {channel} は送信できますが、受信側が受け付けないメッセージが {count} 件あります。最も古いのはアラート {alert} のものです: {cause}",
	})
	MessagesAbandoned = fact.Declare(fact.Kind{
		Code:     "messages-abandoned",
		English:  "the channel works, but it has abandoned a message that never arrived; the events of the topic alerts name it",
		Japanese: "チャネルは動作していますが、届かなかったメッセージを破棄しました。詳細はトピック alerts のイベントにあります",
	})
	OutboxFull = fact.Declare(fact.Kind{
		Code: "too-many-messages", Params: "channel source count",
		English:  "the outbox of channel {channel} is full, so notifications wait; {source} has the most messages, {count}",
		Japanese: "チャネル {channel} の送信キューが満杯のため、通知が待機しています。メッセージの最多は {source} の {count} 件です",
	})
	OutboxDrained = fact.Declare(fact.Kind{
		Code:     "outbox-drained",
		English:  "the outbox has space again",
		Japanese: "送信キューに空きができました",
	})
	ChannelWorks = fact.Declare(fact.Kind{
		Code:     "channel-works",
		English:  "a message was delivered",
		Japanese: "メッセージを送信できました",
	})
)

// What event rules say. A cause is the text of an event, or the rule's own message.
var (
	NoEvent = fact.Declare(fact.Kind{
		Code: "no-matching-event", Params: "since",
		English:  "no matching event since {since}",
		Japanese: "{since} 以降、該当するイベントがありません",
	})
	EventsCounted = fact.Declare(fact.Kind{
		Code: "events-counted", Params: "count within cause",
		English:  "{count} or more in {within}: {cause}",
		Japanese: "{within} の間に {count} 件以上: {cause}",
	})
	TrapsRefused = fact.Declare(fact.Kind{
		Code: "traps-refused", Params: "address",
		English:  "traps from {address} are refused, because their community, user or passphrase is not accepted; they raise no alert",
		Japanese: "{address} からのトラップは、コミュニティ、ユーザーまたはパスフレーズが受け付けられないため拒否されています。これらはアラートになりません",
	})
	TrapsAccepted = fact.Declare(fact.Kind{
		Code:     "traps-accepted",
		English:  "its traps are accepted again",
		Japanese: "トラップが再び受け付けられています",
	})
	EventsMerged = fact.Declare(fact.Kind{
		Code: "events-merged", Params: "count cause",
		English:  "{count} matches, the last: {cause}",
		Japanese: "{count} 件が該当しました。最後の 1 件: {cause}",
	})
)

// A refusal by the receiver of a channel or destination.
var (
	CheckCredential = fact.Declare(fact.Kind{
		Code: "check-credential", Params: "cause fields",
		English:  "{cause}; check the credential in {fields}",
		Japanese: "{cause}。{fields} の認証情報を確認してください",
	})
)
