Object.assign(window.translations, {
  "{} s": "{} 秒", "{} min": "{} 分", "{} h": "{} 時間", "{} days": "{} 日", "{} ago": "{}前", "in {}": "{}後",
  "Close": "閉じる", "Copied.": "コピーしました。", "Choose a date and time": "日時を選択", "{} selected": "{} 件を選択中",
  "Suggestions": "候補", "Nothing matches.": "該当するものはありません。", "The manager did not respond.": "マネージャーが応答しません。",
  "not available": "取得できません", "page": "ページ", "node": "ノード", "scope": "スコープ", "monitor": "監視", "job unit": "ジョブユニット",
});
