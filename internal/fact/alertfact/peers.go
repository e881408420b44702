package alertfact

import (
	"github.com/futago/futago/internal/fact"
)

// The facts about neighbouring systems and end dates.
var (
	ProviderRefusesClient = fact.Declare(fact.Kind{
		Code: "provider-refuses-client", Params: "client cause",
		English:        "the identity provider refuses the credentials of client {client}: {cause}",
		Advice:         "correct client_secret with futago oidc edit",
		Japanese:       "ID プロバイダーがクライアント {client} の資格情報を拒否しています: {cause}",
		JapaneseAdvice: "futago oidc edit で client_secret を修正してください",
	})
	NoSuchSignIn = fact.Declare(fact.Kind{
		Code: "no-such-sign-in", Params: "which",
		English:        "no session has the ID or user {which}",
		Advice:         "see futago oidc sessions",
		Japanese:       "ID またはユーザーが {which} のセッションはありません",
		JapaneseAdvice: "futago oidc sessions を確認してください",
	})
	PasswordMustChange = fact.Declare(fact.Kind{
		Code:           "password-must-change",
		English:        "the password has expired or must be changed",
		Advice:         "change it in the directory",
		Japanese:       "パスワードの有効期限が切れているか、変更が必要です",
		JapaneseAdvice: "ディレクトリで変更してください",
	})
	UnnamedAlerts = fact.Declare(fact.Kind{
		Code: "unnamed-alerts", Params: "count",
		English:  "and {count} more",
		See:      "futago alerts",
		Japanese: "ほか {count} 件",
	})
	SenderSilent = fact.Declare(fact.Kind{
		Code: "sender-silent", Params: "sender",
		English:        "{sender} has stopped sending samples, so the alerts that depend on it stay open without data",
		Advice:         "check the sender, or resolve this alert if it is retired",
		Japanese:       "{sender} からサンプルが届かないため、依存するアラートはデータなしのまま継続します",
		JapaneseAdvice: "送信元を確認してください。廃止した場合はこのアラートを解決してください",
	})
	SenderWorks = fact.Declare(fact.Kind{
		Code:     "sender-works",
		English:  "the sender delivers again",
		Japanese: "送信元から再びデータが届いています",
	})
	SenderLost = fact.Declare(fact.Kind{
		Code: "sender-lost", Params: "sender",
		English:  "nothing is received from {sender}, so the alert stays open until it sends again or is retired",
		Japanese: "{sender} からデータを受信していません。受信が再開するか送信元が廃止されるまでアラートは継続します",
	})
	TargetLost = fact.Declare(fact.Kind{
		Code: "target-lost", Params: "instance job",
		English:  "the target {instance} of job {job} cannot be scraped, so the alert stays open until it answers or is removed",
		Japanese: "ジョブ {job} のターゲット {instance} をスクレイプできません。応答するか削除されるまでアラートは継続します",
	})
	TokenExpires = fact.Declare(fact.Kind{
		Code: "token-expires", Params: "token id date",
		English:        "API token {token} expires at {date}",
		Advice:         "give its client a new one, and run futago token remove {id}",
		Japanese:       "API トークン {token} は {date} に失効します",
		JapaneseAdvice: "クライアントに新しいトークンを設定し、futago token remove {id} を実行してください",
	})
	TokenExpired = fact.Declare(fact.Kind{
		Code: "token-expired", Params: "token id date",
		English:        "API token {token} expired at {date}",
		Advice:         "give its client a new one, and run futago token remove {id}",
		Japanese:       "API トークン {token} は {date} に失効しました",
		JapaneseAdvice: "クライアントに新しいトークンを設定し、futago token remove {id} を実行してください",
	})
	CalendarEnds = fact.Declare(fact.Kind{
		Code: "calendar-ends", Params: "calendar date users",
		English:        "calendar {calendar} covers nothing after {date}, and is used by {users}",
		Advice:         "extend it with futago calendar edit {calendar}, or import a newer list of holidays",
		Japanese:       "カレンダー {calendar} は {date} までしか対象にしていませんが、{users} が使用しています",
		JapaneseAdvice: "futago calendar edit {calendar} で延長するか、新しい祝日リストを取り込んでください",
	})
	EndDateMoved = fact.Declare(fact.Kind{
		Code:     "end-date-moved",
		English:  "it no longer ends soon",
		Japanese: "まもなく終了する状態ではなくなりました",
	})
	EndDateUnused = fact.Declare(fact.Kind{
		Code:     "end-date-unused",
		English:  "it was removed, or is no longer in use",
		Japanese: "削除されたか、使用されなくなりました",
	})
)
