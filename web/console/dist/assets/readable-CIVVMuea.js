function e(e,t){if(t!==`json`||e.trimEnd().includes(`
`))return e;try{return JSON.stringify(JSON.parse(e),null,2)}catch{return e}}export{e as t};