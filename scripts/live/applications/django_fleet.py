"""A user of the admin site in django-partitioned.sh: logs in, or saves a boat. Fails unless Django accepts the form."""
import os
import sys
from http.cookiejar import MozillaCookieJar
from urllib.parse import urlencode
from urllib.request import HTTPCookieProcessor, ProxyHandler, build_opener

url, *fields = sys.argv[1:]
cookies = MozillaCookieJar("cookies")
if os.path.exists("cookies"):
    cookies.load()
browser = build_opener(ProxyHandler({}), HTTPCookieProcessor(cookies))
assert browser.open(url).url == url, "not logged in"
form = dict(field.split("=", 1) for field in fields)
form["csrfmiddlewaretoken"] = next(cookie.value for cookie in cookies if cookie.name == "csrftoken")
answer = browser.open(url, urlencode(form).encode())
assert answer.url != url, answer.read().decode()
cookies.save()
