
@
{job="web", host="a"}'
 … Ípaid user=ann
traceabc